package io.muster.agent.core.session;

import io.muster.agent.core.base.Nanos;
import java.util.random.RandomGenerator;

/** Notices when the feed stops although the controller has committed more. Not thread-safe. */
public final class FeedWatch {
    /** The bounds of the timeout, in multiples of {@code broker.rpc.timeout.ms}. By default, both are below the lag that fences a broker. */
    private static final int MIN_FACTOR = 4;

    private static final int MAX_FACTOR = 12;

    private final AdaptiveTimeout timeout;
    private long appliedOffset;
    private long committedOffset;
    private long waitingSinceNs;
    /** Since when it has been behind without any progress. */
    private long stalledSinceNs = Nanos.NEVER;

    private long deadlineNs = Nanos.NEVER;

    public FeedWatch(long rpcTimeoutNs, RandomGenerator random) {
        this.timeout = new AdaptiveTimeout(MIN_FACTOR * rpcTimeoutNs, MAX_FACTOR * rpcTimeoutNs, random);
    }

    /** The controller has committed everything below {@code offset}. */
    void committed(long offset, long nowNs) {
        committedOffset = Math.max(committedOffset, offset);
        if (appliedOffset < committedOffset) {
            stalledSinceNs = Math.min(stalledSinceNs, nowNs);
        }
        if (deadlineNs == Nanos.NEVER) {
            timeout.onResponse(0);
            restart(nowNs);
        }
    }

    /** The offsets that are known may be those of a history that the quorum has lost. */
    void forget() {
        appliedOffset = 0;
        committedOffset = 0;
        stalledSinceNs = Nanos.NEVER;
        deadlineNs = Nanos.NEVER;
    }

    /** The feed has delivered everything below {@code offset}. */
    void progress(long offset, long nowNs) {
        if (offset > appliedOffset) {
            appliedOffset = offset;
            stalledSinceNs = offset < committedOffset ? nowNs : Nanos.NEVER;
        }
        if (deadlineNs != Nanos.NEVER) {
            timeout.onResponse(nowNs - waitingSinceNs);
            restart(nowNs);
        }
    }

    /** True once each time the feed has stood still for too long. */
    boolean isStalled(long nowNs) {
        if (nowNs < deadlineNs) {
            return false;
        }
        timeout.onTimeout();
        restart(nowNs);
        return true;
    }

    private void restart(long nowNs) {
        waitingSinceNs = nowNs;
        deadlineNs = appliedOffset < committedOffset ? nowNs + timeout.nextNs() : Nanos.NEVER;
    }

    boolean hasStalledFor(long durationNs, long nowNs) {
        return stalledSinceNs <= nowNs - durationNs;
    }

    long committedOffset() {
        return committedOffset;
    }

    long deadlineNs() {
        return deadlineNs;
    }
}
