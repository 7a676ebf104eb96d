package io.muster.controller.rpc.feed;

import io.grpc.stub.ServerCallStreamObserver;
import io.muster.log.v1.Batch;
import io.muster.logging.SafeLogger;
import io.muster.metadata.record.DownConverter;
import io.muster.rpc.v1.Batches;
import io.muster.rpc.v1.SnapshotPiece;
import io.muster.rpc.v1.WatchReply;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A watcher that gets every batch, after a snapshot if the ring no longer has what it needs. */
final class LogWatcher extends Watcher {
    private static final SafeLogger LOG = SafeLogger.of(LogWatcher.class);
    private static final int BATCHES_BYTES = 256 * 1024;

    final DownConverter converter;
    private final FeedRing ring;
    private final SnapshotCache snapshots;
    /** Everything below this offset must arrive in a snapshot; 0 except for a backup. */
    private final long minSnapshotOffset;

    private long next;
    private boolean asksForSnapshot;
    private SnapshotCache.@Nullable Entry snapshot;
    private int piece;

    LogWatcher(
            String name,
            long from,
            WatchFormat format,
            FeedRing ring,
            ServerCallStreamObserver<WatchReply> call,
            SnapshotCache snapshots,
            Backlog backlog,
            LongSupplier nanoClock) {
        super(name, call, backlog, nanoClock);
        this.next = from;
        this.converter = format.converter();
        this.minSnapshotOffset = format.isBackup() ? ring.image().nextOffset() : 0;
        this.ring = ring;
        this.snapshots = snapshots;
    }

    /** Sends something at once, so that the watcher knows how far this voter is. */
    @Override
    void start() {
        if (next >= ring.nextOffset() && !isEnded()) {
            send(List.of());
        }
        drain();
    }

    @Override
    boolean hasMore() {
        return snapshot != null || (!asksForSnapshot && next < ring.nextOffset());
    }

    @Override
    boolean sendNext() {
        if (snapshot != null) {
            sendPiece(snapshot);
            return true;
        }
        if (asksForSnapshot || next > ring.nextOffset()) {
            return false; // If it knows more than this voter does, this voter will catch up.
        }
        if (next < minSnapshotOffset || !ring.reaches(next)) {
            asksForSnapshot = true;
            snapshots.request(this);
            return true;
        }
        List<Batch> batches = ring.read(next, BATCHES_BYTES);
        if (batches.isEmpty()) {
            return false;
        }
        next += batches.size();
        send(batches);
        return true;
    }

    boolean accepts(SnapshotCache.Entry entry) {
        return entry.converter.equals(converter) && entry.nextOffset >= minSnapshotOffset;
    }

    /** Here is the snapshot that was asked for. */
    void onSnapshot(SnapshotCache.Entry entry) {
        LOG.info("{} is receiving a snapshot at offset {}.", name, entry.nextOffset);
        asksForSnapshot = false;
        snapshot = entry;
        piece = 0;
        drain();
    }

    private void sendPiece(SnapshotCache.Entry entry) {
        var data = entry.chunks.get(piece);
        piece++;
        boolean last = piece == entry.chunks.size();
        if (last) {
            snapshot = null;
            next = entry.nextOffset;
            snapshots.release(this);
        }
        SnapshotPiece.Builder step =
                SnapshotPiece.newBuilder().setData(data).setLast(last).setNextOffset(entry.nextOffset);
        ring.logId().ifPresent(step::setLogId);
        hand(WatchReply.newBuilder().setSnapshot(step).build(), data.size());
    }

    private void send(List<Batch> batches) {
        Batches.Builder step = Batches.newBuilder().setCommittedOffset(ring.nextOffset());
        batches.forEach(batch -> step.addBatches(converter.convert(batch)));
        ring.logId().ifPresent(step::setLogId);
        WatchReply reply = WatchReply.newBuilder().setBatches(step).build();
        hand(reply, reply.getSerializedSize());
    }

    @Override
    long offset() {
        return next;
    }

    @Override
    void release() {
        snapshot = null;
        snapshots.release(this);
    }
}
