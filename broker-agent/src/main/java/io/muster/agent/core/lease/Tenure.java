package io.muster.agent.core.lease;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A run of leases whose gaps are each shorter than the grace period. Ownerships belong to a tenure, so suspending and resuming all of
 * them is one write. Without a grace period, a tenure is one lease. Thread-safe and lock-free.
 */
public final class Tenure {
    private final LeaseClock clock;
    private final long graceNs;
    /** The application's threads that wait, each with the condition under which it goes on waiting. */
    private final Map<CountDownLatch, BooleanSupplier> waiters = new ConcurrentHashMap<>();

    private volatile Lease lease;
    /** The lease that the next one may continue; null once the tenure is over. It decides a race between expiry and {@link #resume}. */
    private final AtomicReference<@Nullable Lease> continuable;

    Tenure(LeaseClock clock, Lease first, long graceNs) {
        this.clock = clock;
        this.lease = first;
        this.continuable = new AtomicReference<>(first);
        this.graceNs = graceNs;
    }

    /** The current lease, or the last one. */
    public Lease lease() {
        return lease;
    }

    /** The time on the clock of its leases. */
    public long nowNs() {
        return clock.getAsLong();
    }

    public boolean holds() {
        return lease.holds();
    }

    /** True if no lease can continue it any more. Once any thread has seen that, it stays so. */
    public boolean isOver() {
        for (Lease last = continuable.get(); last != null; last = continuable.get()) {
            if (last.holds() || (graceNs > 0 && clock.getAsLong() - (last.untilNanos() + graceNs) < 0)) {
                return false;
            }
            continuable.compareAndSet(last, null);
        }
        return true;
    }

    /** When it is over unless a lease continues it. */
    long overNs() {
        return lease.untilNanos() + graceNs;
    }

    /** Continues it, unless it is over. Every ownership that the image no longer grants must be closed first. */
    boolean resume(Lease next) {
        if (isOver() || !continuable.compareAndSet(lease, next)) {
            return false;
        }
        lease = next;
        signal();
        return true;
    }

    /** Ends it, and its lease. */
    void end() {
        continuable.set(null);
        lease.end();
        signal();
    }

    /** Waits while {@code isSuspended} is true, for at most {@code timeoutNs}. For the application's threads. */
    public void await(BooleanSupplier isSuspended, long timeoutNs) throws InterruptedException {
        CountDownLatch over = new CountDownLatch(1);
        waiters.put(over, isSuspended);
        try {
            var unused = isSuspended.getAsBoolean() && over.await(timeoutNs, TimeUnit.NANOSECONDS);
        } finally {
            waiters.remove(over);
        }
    }

    /** Wakes the threads whose ownership is no longer suspended. */
    public void signal() {
        waiters.forEach((over, isSuspended) -> {
            if (!isSuspended.getAsBoolean()) {
                over.countDown();
            }
        });
    }
}
