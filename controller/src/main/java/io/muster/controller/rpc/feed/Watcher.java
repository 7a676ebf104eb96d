package io.muster.controller.rpc.feed;

import io.grpc.stub.ServerCallStreamObserver;
import io.muster.controller.rpc.ErrorMapper;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.LogHistory;
import io.muster.rpc.v1.LogMark;
import io.muster.rpc.v1.WatchReply;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One watcher of the feed. It is given a message when it has taken the one before, so it never has more than one to take; one
 * that takes nothing for too long, though there is something for it, is ended. On the feed's thread only.
 */
public abstract class Watcher {
    private static final SafeLogger LOG = SafeLogger.of(Watcher.class);
    /** A watcher that takes nothing for so long is ended. */
    static final long STUCK_MS = 30_000;

    final String name;
    final LongSupplier nanoClock;
    private final ServerCallStreamObserver<WatchReply> call;
    private final Backlog backlog;
    private boolean ended;
    private @Nullable Long busySinceNs;

    /** Until this voter has reached the image with which the watcher came. */
    private @Nullable Resumed resumed;

    private record Resumed(LogMark mark, LogHistory history) {}

    /** @param name as its client says it, for the log */
    Watcher(String name, ServerCallStreamObserver<WatchReply> call, Backlog backlog, LongSupplier nanoClock) {
        this.name = name;
        this.call = call;
        this.backlog = backlog;
        this.nanoClock = nanoClock;
    }

    /** The watcher has an image already. Call it before {@link #start}. */
    final void resumes(LogMark mark, LogHistory history) {
        resumed = new Resumed(mark, history);
    }

    /** Ends the watch if its image has another history. Of two histories, the one with the later epoch is that of the quorum. */
    private void compareHistory() {
        Resumed from = resumed;
        if (from == null) {
            return;
        }
        switch (from.history().compare(from.mark())) {
            case AHEAD -> {}
            case SAME, UNKNOWN -> resumed = null;
            case DIFFERENT -> {
                if (from.history().mark().getControllerEpoch() > from.mark().getControllerEpoch()) {
                    endDiverged();
                } else {
                    end(new MusterException(
                            ErrorCode.UNAVAILABLE,
                            "This voter has another history than the watcher; use another voter."));
                }
            }
        }
    }

    /** Tells the watcher to discard its image. */
    final void endDiverged() {
        if (!ended) {
            LOG.warn("{} may have changes that the quorum has lost, and must reload its metadata", name);
            gone();
            call.onNext(WatchReply.newBuilder().setDiverged(true).build());
            call.onCompleted();
        }
    }

    /** Sends the first messages. */
    void start() {
        drain();
    }

    /** Sends one message; false if there is nothing to send now. */
    abstract boolean sendNext();

    /** There is something for it to take. */
    abstract boolean hasMore();

    /** Where it is, for the log. */
    abstract long offset();

    /** Gives back what is kept for it. */
    abstract void release();

    /** True if there is something for it that may wait a little, for more to go with it. */
    boolean waitsForMore() {
        return false;
    }

    /**
     * Sends what there is, as far as the watcher can take it. After a failure the watcher is ended: it might otherwise go on without what
     * was to be sent.
     */
    final void drain() {
        try {
            sendAll();
        } catch (RuntimeException | Error e) {
            LOG.warn("The feed of {} failed at offset {}", name, offset(), e);
            end(new MusterException(
                    ErrorCode.INTERNAL, "This voter's feed failed; restart the watch on this or another voter.", e));
        }
    }

    private void sendAll() {
        compareHistory();
        while (!ended && call.isReady()) {
            if (busySinceNs != null) {
                busySinceNs = null;
                backlog.taken(this);
            }
            if (!sendNext()) {
                return;
            }
        }
        if (!ended && busySinceNs == null && hasMore()) {
            busySinceNs = nanoClock.getAsLong();
        }
    }

    final void hand(WatchReply reply, int bytes) {
        compareHistory();
        if (ended) {
            return;
        }
        call.onNext(reply);
        if (!call.isReady()) {
            if (busySinceNs == null) {
                busySinceNs = nanoClock.getAsLong();
            }
            backlog.grows(this, bytes);
            backlog.tooMuch()
                    .ifPresent(slowest -> slowest.end(new MusterException(
                            ErrorCode.OVERLOADED,
                            "The watch backlog of this voter is full, and this watcher has been stalled the longest; restart the "
                                    + "watch.")));
        }
    }

    /** Ends it if it has taken nothing for too long. */
    final void endIfStuck() {
        if (busySinceNs != null && !call.isReady()) {
            long stuckMs = TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - busySinceNs);
            if (stuckMs >= STUCK_MS) {
                end(new MusterException(
                        ErrorCode.TIMED_OUT, "The watcher read nothing for " + stuckMs + " ms; restart the watch."));
            }
        }
    }

    /** Tells the watcher that it is ended, and why. */
    final void end(MusterException because) {
        if (!ended) {
            LOG.info("Closing the watch of {} at offset {}: {}", name, offset(), because.getMessage());
            gone();
            call.onError(ErrorMapper.toStatus(because, ""));
        }
    }

    /** The watcher is gone. */
    final void gone() {
        ended = true;
        backlog.taken(this);
        release();
    }

    final boolean isEnded() {
        return ended;
    }
}
