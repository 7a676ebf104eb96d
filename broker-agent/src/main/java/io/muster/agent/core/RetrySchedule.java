package io.muster.agent.core;

import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * When this process may be tried again with a resource that has failed here and works on other brokers. Each failed retry interrupts a healthy
 * partition, so readiness ({@link NeverServedResources}) and the {@link RolloutGate} share one backoff. Not thread-safe.
 */
final class RetrySchedule {
    private static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(60_000_000_000L, 32 * 60_000_000_000L);

    private static final class Entry {
        private long dueNs = Long.MIN_VALUE;
        private int failures;
    }

    /** By resource id. */
    private final Map<Long, Entry> entries = new HashMap<>();

    /** The resource works on another broker. The first retry is due at once, unless a call has hung: it would do so for a whole timeout again. */
    void begin(long resourceId, boolean isTimeout, long nowNs) {
        Entry entry = entries.computeIfAbsent(resourceId, unused -> new Entry());
        entry.dueNs = Math.max(entry.dueNs, isTimeout ? nowNs + BACKOFF_NS.delay(1) : nowNs);
    }

    /** A retry has failed. Further failures before the next one is due belong to the same retry. */
    void failed(long resourceId, long nowNs) {
        Entry entry = entries.get(resourceId);
        if (entry != null && (entry.failures == 0 || nowNs >= entry.dueNs)) {
            entry.failures++;
        }
        postpone(resourceId, nowNs);
    }

    /** Restarts the current backoff. */
    void postpone(long resourceId, long nowNs) {
        Entry entry = entries.get(resourceId);
        if (entry != null) {
            entry.dueNs = nowNs + BACKOFF_NS.delay(Math.max(1, entry.failures));
        }
    }

    boolean isDue(long resourceId, long nowNs) {
        Entry entry = entries.get(resourceId);
        return entry != null && nowNs >= entry.dueNs;
    }

    void retain(LongPredicate isInDoubt) {
        entries.keySet().removeIf(id -> !isInDoubt.test(id));
    }
}
