package io.muster.agent.core.port;

import io.muster.agent.core.lease.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Lets one {@code drop} start only under the lease in which it was decided. Without that lease, another process may have taken this broker's
 * place and be using the same files. Thread-safe.
 */
public final class DropPermit {
    private static final ThreadLocal<@Nullable DropPermit> CURRENT = new ThreadLocal<>();

    private final Lease lease;
    private volatile boolean isRefused;

    /** A call of {@code drop}. */
    public interface Drop {
        void run() throws Exception;
    }

    public DropPermit(Lease lease) {
        this.lease = lease;
    }

    /** Returns false, and refuses the call for good, if the lease has expired. */
    public boolean start() {
        if (!lease.holds()) {
            isRefused = true;
        }
        return !isRefused;
    }

    /** Makes the call unless it is refused. */
    public void run(Drop drop) throws Exception {
        DropPermit outer = CURRENT.get();
        CURRENT.set(this);
        try {
            if (start()) {
                drop.run();
            }
        } finally {
            CURRENT.set(outer);
        }
    }

    /** For a workload that passes this thread's call on to another thread, where the lease is checked again. */
    public static Drop handOver(Drop drop) {
        DropPermit permit = CURRENT.get();
        return permit == null ? drop : () -> permit.run(drop);
    }

    /** True if the application was not called, and still has the replica. */
    public boolean isRefused() {
        return isRefused;
    }
}
