package io.muster.agent.core;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A run of leases whose gaps are each shorter than the grace period. Ownerships belong to a tenure, so suspending and resuming all of
 * them is one write. Without a grace period, a tenure is one lease. Thread-safe.
 */
final class Tenure {
    private final LeaseClock clock;
    private final long graceNs;
    /** The application's threads that wait, each with the condition under which it goes on waiting. */
    private final Map<CountDownLatch, BooleanSupplier> waiters = new ConcurrentHashMap<>();

    private volatile Lease lease;
    private volatile boolean ended;

    Tenure(LeaseClock clock, Lease first, long graceNs) {
        this.clock = clock;
        this.lease = first;
        this.graceNs = graceNs;
    }

    /** The current lease, or the last one. */
    Lease lease() {
        return lease;
    }

    boolean holds() {
        return lease.holds();
    }

    /** True if no lease can continue it any more. Once any thread has seen that, it stays so. */
    boolean isOver() {
        return ended || (!lease.holds() && endIfExpired());
    }

    private synchronized boolean endIfExpired() {
        if (!lease.holds() && (graceNs == 0 || clock.getAsLong() - overNs() >= 0)) {
            ended = true;
        }
        return ended;
    }

    /** When it is over unless a lease continues it. */
    long overNs() {
        return lease.untilNanos() + graceNs;
    }

    /** Continues it, unless it is over. Every ownership that the image no longer grants must be closed first. */
    boolean resume(Lease next) {
        synchronized (this) {
            if (isOver()) {
                return false;
            }
            lease = next;
        }
        signal();
        return true;
    }

    /** Ends it, and its lease. */
    void end() {
        ended = true;
        lease.end();
        signal();
    }

    /** Waits while {@code isSuspended} is true, for at most {@code timeoutNs}. For the application's threads. */
    void await(BooleanSupplier isSuspended, long timeoutNs) throws InterruptedException {
        CountDownLatch over = new CountDownLatch(1);
        waiters.put(over, isSuspended);
        try {
            var unused = isSuspended.getAsBoolean() && over.await(timeoutNs, TimeUnit.NANOSECONDS);
        } finally {
            waiters.remove(over);
        }
    }

    /** Wakes the threads whose ownership is no longer suspended. */
    void signal() {
        waiters.forEach((over, isSuspended) -> {
            if (!isSuspended.getAsBoolean()) {
                over.countDown();
            }
        });
    }
}
