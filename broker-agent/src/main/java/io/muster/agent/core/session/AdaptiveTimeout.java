package io.muster.agent.core.session;

import io.muster.task.ExponentialBackoff;
import java.util.random.RandomGenerator;

/**
 * A timeout of twice the recent response time, within bounds. It backs off while attempts time out, and has jitter so that brokers do not
 * all reconnect at once. Not thread-safe.
 */
final class AdaptiveTimeout {
    /** A faster response lowers the estimate by this fraction of the difference. A slower one raises it immediately. */
    private static final int DECAY_DIVISOR = 4;

    private static final int JITTER_DIVISOR = 5;

    private final ExponentialBackoff backoff;
    private final RandomGenerator random;
    private long estimateNs;
    private int timeouts;

    AdaptiveTimeout(long minNs, long maxNs, RandomGenerator random) {
        this.backoff = new ExponentialBackoff(minNs, maxNs);
        this.random = random;
    }

    void onResponse(long elapsedNs) {
        timeouts = 0;
        estimateNs = Math.max(elapsedNs, estimateNs - (estimateNs - elapsedNs) / DECAY_DIVISOR);
    }

    void onTimeout() {
        timeouts++;
    }

    /** The timeout for the next attempt. It doubles after every second timeout, because a single one suggests a dead peer, not a slow one. */
    long nextNs() {
        long timeoutNs = Math.max(backoff.delay(1 + timeouts / 2), 2 * estimateNs);
        return Math.min(backoff.max(), timeoutNs + random.nextLong(timeoutNs / JITTER_DIVISOR + 1));
    }
}
