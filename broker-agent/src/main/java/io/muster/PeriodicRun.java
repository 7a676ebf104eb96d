package io.muster;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.JobPort;
import io.muster.logging.SafeLogger;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One run of a periodic job, which is done only if Muster has not cut it short. It is interrupted when another owner may start. The thread belongs to the application, so the interrupt
 * is set only while the job runs, and is cleared afterwards. Thread-safe.
 */
final class PeriodicRun implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(PeriodicRun.class);

    private static final int CAUSES_MAX = 8;

    /** Muster has interrupted the run or denied it a step, so it is neither done nor a failure, however it has returned. */
    static final class CutShort extends Exception {
        private static final long serialVersionUID = 1;
    }

    private final Workloads.Job job;
    private final Ownership ownership;
    private final JobPort.Run registration;

    /** Null unless the job is running. Guarded by this. */
    private @Nullable Thread thread;

    /** Guarded by this. */
    private boolean isInterrupted;

    /** @param interrupts must use another thread: an interrupt closes the job's channel, and waits for its I/O */
    PeriodicRun(Workloads.Job job, Ownership ownership, JobPort port, Executor interrupts) {
        this.job = job;
        this.ownership = ownership;
        this.registration = port.addRun(reason -> interrupts.execute(() -> interrupt(reason)));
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
            registration.call(() -> job.run(ownership));
        } catch (Throwable e) {
            if (end() || (isRefusal(e) && !ownership.isValid())) {
                LOG.debug("The run of {} was cut short", ownership.partition(), e);
                throw new CutShort();
            }
            throw e;
        }
        if (end()) {
            throw new CutShort();
        }
    }

    /** For the refusals that the port does not see, such as that of a save. A job may wrap the exception. */
    private static boolean isRefusal(Throwable thrown) {
        try {
            Throwable cause = thrown;
            for (int left = CAUSES_MAX; left > 0 && cause != null && !(cause instanceof NotOwnerException); left--) {
                cause = cause.getCause();
            }
            return cause instanceof NotOwnerException;
        } catch (RuntimeException e) { // getCause is code of the application
            return false;
        }
    }

    private synchronized void begin() throws CutShort {
        if (isInterrupted) {
            throw new CutShort();
        }
        thread = Thread.currentThread();
    }

    /** Returns true if the run was cut short. */
    private synchronized boolean end() {
        thread = null;
        if (isInterrupted) {
            var unused = Thread.interrupted();
        }
        return isInterrupted || registration.isDenied();
    }

    @Override
    public void close() {
        registration.close();
    }
}
