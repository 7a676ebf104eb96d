package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import org.jspecify.annotations.Nullable;

/**
 * One run of a periodic job, which is interrupted when another owner may start. The thread belongs to the application, so the interrupt
 * is set only while the job runs, and is cleared afterwards. Thread-safe.
 */
final class PeriodicRun implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(PeriodicRun.class);

    /** The interrupt has ended the run, so it is neither done nor a failure. */
    static final class Interrupted extends Exception {
        private static final long serialVersionUID = 1;
    }

    private final Workloads.Job job;
    private final Ownership ownership;
    private final Ownership.Hold registration;

    /** Null unless the job is running. Guarded by this. */
    private @Nullable Thread thread;

    /** Guarded by this. */
    private boolean isInterrupted;

    PeriodicRun(Workloads.Job job, Ownership ownership) {
        this.job = job;
        this.ownership = ownership;
        // On another thread: an interrupt closes the job's channel, and waits for its I/O.
        this.registration = ownership instanceof OwnershipHandle handle
                ? handle.addRun(reason -> Threads.startOrRun("muster-interrupt", true, () -> interrupt(reason)))
                : () -> {};
    }

    private void interrupt(String reason) {
        synchronized (this) {
            isInterrupted = true;
            if (thread == null) {
                return;
            }
            thread.interrupt();
        }
        LOG.warn("Interrupted the periodic run of {}, because {}", ownership.partition(), reason);
    }

    void run() throws Exception {
        begin();
        try {
            job.run(ownership);
        } catch (Throwable e) {
            if (end()) {
                LOG.debug("The interrupted run of {} has ended", ownership.partition(), e);
                throw new Interrupted();
            }
            throw e;
        }
        end();
    }

    private synchronized void begin() throws Interrupted {
        if (isInterrupted) {
            throw new Interrupted();
        }
        thread = Thread.currentThread();
    }

    /** Returns true if the run was interrupted. */
    private synchronized boolean end() {
        thread = null;
        if (isInterrupted) {
            var unused = Thread.interrupted();
        }
        return isInterrupted;
    }

    @Override
    public void close() {
        registration.close();
    }
}
