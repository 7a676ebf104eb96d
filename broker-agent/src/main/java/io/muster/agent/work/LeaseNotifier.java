package io.muster.agent.work;

import io.muster.agent.core.port.AgentListener;
import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;

/** Tells the application when the lease is suspended and resumed, in order, on a thread that exists only while it is needed. */
public final class LeaseNotifier implements AgentListener, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(LeaseNotifier.class);

    private final Application application;
    private final ExecutorService thread =
            Threads.serial("muster-lease-events", new ThreadPoolExecutor.DiscardPolicy());

    public LeaseNotifier(Application application) {
        this.application = application;
    }

    @Override
    public void leaseSuspended() {
        tellLater(true);
    }

    @Override
    public void leaseResumed() {
        tellLater(false);
    }

    private void tellLater(boolean isSuspended) {
        try {
            thread.execute(() -> tell(isSuspended));
        } catch (OutOfMemoryError e) { // it stays in the queue, and is told before the next event
            LOG.warn("No thread available to notify the workload of a lease change: {}", e.toString());
        }
    }

    private void tell(boolean isSuspended) {
        Throwable failure = application.tellOfLease(isSuspended);
        if (failure != null) {
            LOG.warn("{} of the workload failed", isSuspended ? "leaseSuspended" : "leaseResumed", failure);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
