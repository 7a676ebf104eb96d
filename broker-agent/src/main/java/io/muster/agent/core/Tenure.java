package io.muster.agent.core;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * A run of leases whose gaps are each shorter than the grace period. Ownerships belong to a tenure, so suspending and resuming all of
 * them is one write. Without a grace period, a tenure is one lease. Thread-safe; only the agent's thread changes it.
 */
final class Tenure {
    private final LeaseClock clock;
    private final long graceNs;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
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

    /** True if no lease can continue it any more. */
    boolean isOver() {
        Lease last = lease;
        return ended || (!last.holds() && (graceNs == 0 || clock.getAsLong() - last.untilNanos() >= graceNs));
    }

    /** When it is over unless a lease continues it. */
    long overNs() {
        return lease.untilNanos() + graceNs;
    }

    /** Continues it. Every ownership that the image no longer grants must be closed first. */
    void resume(Lease next) {
        lease = next;
        signal();
    }

    /** Ends it, and its lease. */
    void end() {
        ended = true;
        lease.end();
        signal();
    }

    /** Waits while {@code isSuspended} is true, for at most {@code timeoutNs}. */
    void await(BooleanSupplier isSuspended, long timeoutNs) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long leftNs = timeoutNs;
            while (leftNs > 0 && isSuspended.getAsBoolean()) {
                leftNs = changed.awaitNanos(leftNs);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Has the waiting threads check again. */
    void signal() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
