package io.muster.agent.core;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * A run of leases whose gaps are each shorter than the grace period. Ownerships belong to a tenure, so suspending and resuming all of
 * them is one write. Without a grace period, a tenure is one lease. Thread-safe.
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

    /** True if no lease can continue it any more. Once any thread has seen that, it stays so. */
    boolean isOver() {
        if (ended || lease.holds()) {
            return ended;
        }
        lock.lock();
        try {
            if (!lease.holds() && (graceNs == 0 || clock.getAsLong() - overNs() >= 0)) {
                ended = true;
            }
            return ended;
        } finally {
            lock.unlock();
        }
    }

    /** When it is over unless a lease continues it. */
    long overNs() {
        return lease.untilNanos() + graceNs;
    }

    /** Continues it, unless it is over. Every ownership that the image no longer grants must be closed first. */
    boolean resume(Lease next) {
        lock.lock();
        try {
            if (isOver()) {
                return false;
            }
            lease = next;
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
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
