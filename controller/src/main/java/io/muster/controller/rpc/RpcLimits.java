package io.muster.controller.rpc;

import io.muster.client.transport.MessageLimits;

/** Limits of the controller's gRPC services. */
public final class RpcLimits {
    /** How long an administrative request may take when its caller sets no deadline, milliseconds. */
    public static final long ADMIN_TIMEOUT_MS = 30_000;
    /** Partitions in one piece of a listing, usually 250 kB: between two pieces, threads on both sides wake each other. */
    public static final int PARTITIONS_PER_PIECE = 5000;

    /** Listings that wait for their readers; each may keep an image of its own in memory. */
    public static final int SLOW_READERS_MAX = 16;

    /** Partitions in one answer that is no stream: about half of {@link MessageLimits#REQUEST_BYTES_MAX}. */
    public static final int DESCRIBED_PARTITIONS_MAX = 50_000;

    /** Bytes of one answer that is no stream; its client takes no more in one message. */
    public static final int ANSWER_BYTES_MAX = MessageLimits.REQUEST_BYTES_MAX;

    /** Bytes after which a page of resources takes no further one. */
    public static final int RESOURCE_PAGE_BYTES = 1 << 20;

    /** Bytes after which a piece of a history takes no further change. */
    public static final long HISTORY_PIECE_BYTES = 1L << 20;

    /** Bytes of the changes that a history with a limit keeps until its end is reached. */
    public static final long HISTORY_KEPT_BYTES_MAX = 32L << 20;

    /** Changes in one piece of a history. */
    public static final int CHANGES_PER_PIECE = 200;

    /** Most of the newest changes that a history may be limited to: they are held until its end is reached. */
    public static final int HISTORY_LIMIT_MAX = 10_000;

    private RpcLimits() {}
}
