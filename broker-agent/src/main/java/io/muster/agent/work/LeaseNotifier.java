package io.muster.agent.work;

import io.muster.agent.core.port.AgentListener;
import io.muster.logging.SafeLogger;
import io.muster.task.SharedCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Tells the application when the lease is suspended and resumed, in order. The members of a JVM share the thread, because they lapse together. */
public final class LeaseNotifier implements AgentListener, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(LeaseNotifier.class);
    private static final Executor SHARED = new SharedCalls("the notification of lease changes");

    private final Application application;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
    private @Nullable Thread telling;
    private boolean isClosed;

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

    private synchronized void tellLater(boolean isSuspended) {
        last = last.whenCompleteAsync((_, _) -> tell(isSuspended), SHARED);
    }

    private void tell(boolean isSuspended) {
        Thread thread = Thread.currentThread();
        ClassLoader shared = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            Throwable failure = use(thread) ? application.tellOfLease(isSuspended) : null;
            if (failure != null) {
                LOG.warn("{} of the workload failed", isSuspended ? "leaseSuspended" : "leaseResumed", failure);
            }
        } finally {
            use(null);
            thread.setContextClassLoader(shared);
        }
    }

    private synchronized boolean use(@Nullable Thread thread) {
        telling = thread;
        return !isClosed;
    }

    /** Interrupts a call that is running, and starts no other. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (telling != null) {
            telling.interrupt();
        }
    }
}
