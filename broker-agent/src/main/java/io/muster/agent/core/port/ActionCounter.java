package io.muster.agent.core.port;

import io.muster.agent.core.base.Nanos;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the guarded actions of one ownership without a lock or a clock. One word holds "closed" and the count. It counts in two generations, so
 * that samples can tell one long action from many short ones. Thread-safe; the methods with a time are for the agent's thread.
 */
public final class ActionCounter {
    private static final long CLOSED = 1;
    /** The unit of the first generation. */
    static final long ONE = 2;

    private static final long ONE_OF_OTHER_GENERATION = 1L << 32;
    /** An ownership is quiet if no sample has found an action for so long. */
    private static final long QUIET_NS = 10_000_000_000L;

    private final AtomicLong word = new AtomicLong();
    private volatile long unit = ONE;
    /** A sample has found a long action, and no other has begun since. */
    private volatile boolean wasLastLong;
    /** When the current generation began; {@link Nanos#NEVER} if the last sample found no action. */
    private long sinceNs = Nanos.NEVER;

    private long quietFromNs = Long.MIN_VALUE;

    /** What a new action adds to the word. */
    long unit() {
        return unit;
    }

    void add(long counted) {
        word.addAndGet(counted);
        if (wasLastLong) {
            wasLastLong = false;
        }
    }

    /** Returns true if it is {@linkplain #isDrained drained} now. */
    boolean remove(long counted) {
        return word.addAndGet(-counted) == CLOSED;
    }

    void close() {
        word.getAndUpdate(value -> value | CLOSED);
    }

    boolean isClosed() {
        return (word.get() & CLOSED) != 0;
    }

    /** Closed, and no action runs. */
    boolean isDrained() {
        return word.get() == CLOSED;
    }

    long count() {
        long value = word.get();
        return value / ONE_OF_OTHER_GENERATION + value % ONE_OF_OTHER_GENERATION / ONE;
    }

    private boolean hasPreviousGeneration() {
        long value = word.get();
        return (unit == ONE ? value / ONE_OF_OTHER_GENERATION : value % ONE_OF_OTHER_GENERATION / ONE) != 0;
    }

    /** Begins the next generation once the previous one has ended. */
    public void sample(long nowNs) {
        if (!isActing(nowNs)) {
            sinceNs = Nanos.NEVER;
        } else if (!hasPreviousGeneration()) {
            unit = unit == ONE ? ONE_OF_OTHER_GENERATION : ONE;
            sinceNs = nowNs;
        } else {
            sinceNs = Math.min(sinceNs, nowNs);
            wasLastLong = nowNs - sinceNs >= ActionPattern.LONG_ACTION_NS;
        }
    }

    /** A lower bound of the age of the oldest running action. */
    public long ageNs(long nowNs) {
        return sinceNs != Nanos.NEVER && hasPreviousGeneration() ? nowNs - sinceNs : 0;
    }

    /** True if no action runs, and the last one was long. */
    boolean isBetweenJobs() {
        return count() == 0 && wasLastLong;
    }

    /** True if actions are so rare or so quick that a revoke is unlikely to meet one. */
    boolean isQuiet(long nowNs) {
        return !isActing(nowNs) && nowNs >= quietFromNs;
    }

    private boolean isActing(long nowNs) {
        boolean isActing = count() > 0;
        quietFromNs = isActing ? nowNs + QUIET_NS : quietFromNs;
        return isActing;
    }
}
