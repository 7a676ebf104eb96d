package io.muster.controller.rpc.history;

import io.muster.controller.rpc.RpcLimits;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.HistoryReader;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * One reading of the history: what matches is handed on in pieces, or, with a limit, the newest so many are kept until the end
 * is reached. Holds never more than one piece or the limit, and of
 * that no more than {@link RpcLimits#HISTORY_KEPT_BYTES_MAX}. Not thread-safe.
 */
final class HistoryListing implements HistoryReader {
    private final HistoryFilter filter;
    private final int limit;
    private final Predicate<ReadHistoryReply> out;
    private final ReadHistoryReply header;
    private final Deque<HistoryChange> held = new ArrayDeque<>();
    private long heldBytes;
    private final BooleanSupplier isCancelled;
    private long matches;
    private boolean wanted = true;
    private boolean sentAny;

    /**
     * @param header the fields that all pieces share
     * @param out takes a piece; false if nobody wants more
     */
    HistoryListing(
            ReadHistoryRequest request,
            ReadHistoryReply header,
            BooleanSupplier isCancelled,
            Predicate<ReadHistoryReply> out) {
        this.isCancelled = isCancelled;
        this.filter = new HistoryFilter(request);
        this.limit = request.getLimit();
        this.header = header;
        this.out = out;
    }

    @Override
    public void begins(MetadataImage image) {}

    @Override
    public boolean next(Applied applied) {
        filter.match(applied).ifPresent(this::hold);
        return wanted && !isCancelled.getAsBoolean();
    }

    @Override
    public boolean needsSaves() {
        return filter.acceptsSaves();
    }

    /** Adds a change that matches. They must come in order. */
    void hold(HistoryChange change) {
        matches++;
        held.add(change);
        heldBytes += change.getSerializedSize();
        if (limit > 0 && held.size() > limit) {
            take();
        } else if (limit > 0 && heldBytes > RpcLimits.HISTORY_KEPT_BYTES_MAX) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The newest " + held.size() + " changes take more than " + RpcLimits.HISTORY_KEPT_BYTES_MAX
                            + " bytes, the limit of the buffer; request fewer, or all.");
        } else if (limit == 0 && isFull(held.size(), heldBytes)) {
            send();
        }
    }

    private HistoryChange take() {
        HistoryChange oldest = held.remove();
        heldBytes -= oldest.getSerializedSize();
        return oldest;
    }

    private static boolean isFull(int changes, long bytes) {
        return changes >= RpcLimits.CHANGES_PER_PIECE || bytes >= RpcLimits.HISTORY_PIECE_BYTES;
    }

    /** The end of the log is reached: sends what is held, at least one piece in all. */
    void finish() {
        while (wanted && (!held.isEmpty() || !sentAny)) {
            send();
        }
    }

    private void send() {
        ReadHistoryReply.Builder piece = header.toBuilder();
        long bytes = 0;
        while (!isFull(piece.getChangesCount(), bytes) && !held.isEmpty()) {
            HistoryChange next = take();
            bytes += next.getSerializedSize();
            piece.addChanges(next);
        }
        sentAny = true;
        wanted = out.test(piece.build());
    }

    /** Changes that matched, sent or not. */
    long matches() {
        return matches;
    }
}
