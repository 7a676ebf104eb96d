package io.muster.agent.core.lease;

import java.util.concurrent.atomic.AtomicLong;

/**
 * An unbroken period in which this broker may own partitions. Renewals extend it while it is valid. Once any thread has seen it
 * expired it stays expired, and the next renewal begins another lease. Thread-safe and lock-free.
 *
 * <p>The deadline is read before the clock. So a thread that is paused between the two reads the clock after its pause.
 */
public final class Lease {
    /** The lowest bit of the word means "expired"; the deadline loses one nanosecond of precision. */
    private static final long OVER = 1;

    private final LeaseClock clock;
    private final long usableFromOffset;
    private final AtomicLong word;

    /**
     * @param clock monotonic nanoseconds
     * @param untilNanos when it ends
     * @param usableFromOffset the image must have reached this offset before leadership that it shows may be acted on:
     *     while there was no lease, this broker's work may have been given to others
     */
    Lease(LeaseClock clock, long untilNanos, long usableFromOffset) {
        this.clock = clock;
        this.usableFromOffset = usableFromOffset;
        this.word = new AtomicLong(untilNanos & ~OVER);
    }

    /** No lease. */
    static Lease none(LeaseClock clock, long nowNs) {
        Lease lease = new Lease(clock, nowNs, Long.MAX_VALUE);
        lease.end();
        return lease;
    }

    boolean isNone() {
        return usableFromOffset == Long.MAX_VALUE;
    }

    /** True while the lease is valid, by the clock. The first caller that sees it expired ends it for all threads. */
    public boolean holds() {
        while (true) {
            long seen = word.get();
            if ((seen & OVER) != 0) {
                return false;
            }
            if (clock.getAsLong() - seen < 0) {
                return true;
            }
            if (word.compareAndSet(seen, seen | OVER)) {
                return false;
            }
        }
    }

    /**
     * Moves the end forward, never back.
     *
     * @return false if the lease has expired and was not extended
     */
    boolean extend(long untilNanos) {
        while (holds()) {
            long seen = word.get();
            if ((seen & OVER) != 0) {
                return false;
            }
            if (untilNanos - seen <= 0 || word.compareAndSet(seen, untilNanos & ~OVER)) {
                return true;
            }
        }
        return false;
    }

    /** A lease that ends when this one would without further renewals. */
    public Lease withoutRenewals() {
        Lease last = new Lease(clock, 0, usableFromOffset);
        last.word.set(word.get());
        return last;
    }

    /** Ends it now. */
    public void end() {
        word.getAndUpdate(w -> w | OVER);
    }

    public long untilNanos() {
        return word.get() & ~OVER;
    }

    /** As {@link #untilNanos}, on the clock that applications read. */
    public long untilNanoTime() {
        return clock.toNanoTime(untilNanos());
    }

    /** The time {@code ns} from now, on the clock that applications read. */
    public long nanoTimeIn(long ns) {
        return clock.toNanoTime(clock.getAsLong() + ns);
    }

    long usableFromOffset() {
        return usableFromOffset;
    }
}
