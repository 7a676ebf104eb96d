package io.muster.controller.rpc.feed;

import io.grpc.stub.ServerCallStreamObserver;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.rpc.v1.WatchReply;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * A watcher that gets only what one broker needs. What concerns the broker goes at once; that the log has gone on for others is
 * told a little later, once for all steps in between, because hundreds of brokers are told.
 *
 * <p>A broker uses a lease after a gap only with a current image. So while the log grows, that lease can start later by this pause.
 */
final class ExcerptWatcher extends Watcher {
    static final long OTHERS_EVERY_MS = 50;

    /** With many watching brokers the pause grows by so much for each, which bounds the messages that one voter sends in a second. */
    private static final long MS_PER_BROKER = 10;

    /** Half of the time after which a broker gives up a feed that is behind, by default. */
    private static final long LONGEST_PAUSE_MS = 1_000;

    private final ExcerptTracker.Reader reader;
    private final IntSupplier brokers;
    private long sentNs;

    ExcerptWatcher(
            String name,
            ExcerptTracker.Reader reader,
            ServerCallStreamObserver<WatchReply> call,
            Backlog backlog,
            IntSupplier brokers,
            LongSupplier nanoClock) {
        super(name, call, backlog, nanoClock);
        this.reader = reader;
        this.brokers = brokers;
    }

    private long pauseMs() {
        return Math.clamp(brokers.getAsInt() * MS_PER_BROKER, OTHERS_EVERY_MS, LONGEST_PAUSE_MS);
    }

    @Override
    boolean hasMore() {
        return reader.hasNext();
    }

    @Override
    boolean waitsForMore() {
        return !isEnded() && reader.hasNext() && !reader.isUrgent();
    }

    @Override
    boolean sendNext() {
        long nowNs = nanoClock.getAsLong();
        if (!reader.hasNext() || (!reader.isUrgent() && nowNs - sentNs < TimeUnit.MILLISECONDS.toNanos(pauseMs()))) {
            return false;
        }
        sentNs = nowNs;
        WatchReply reply = WatchReply.newBuilder().setExcerpt(reader.next()).build();
        hand(reply, reply.getSerializedSize());
        return true;
    }

    @Override
    long offset() {
        return reader.readOffset();
    }

    @Override
    void release() {
        reader.close();
    }
}
