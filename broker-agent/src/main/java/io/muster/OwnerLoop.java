package io.muster;

import com.google.common.base.Throwables;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.work.ApplicationFailure;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.JobRecord;
import java.time.Duration;

/** The runs of {@link Candidacy#whileOwner}. Not thread-safe. */
final class OwnerLoop {
    private static final SafeLogger LOG = SafeLogger.of(Candidacy.class);

    /** The least pause after a run that was not done. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Duration pause;
    private final Workloads.Job job;
    private int failures;

    OwnerLoop(Duration pause, Workloads.Job job) {
        this.pause = pause;
        this.job = job;
    }

    /** Makes one run, and returns the time until the next. */
    Duration run(Ownership ownership) throws InterruptedException {
        JobPort port = JobPort.of(ownership);
        if (!port.admitsRun()) {
            return RETRY;
        }
        try (PeriodicRun run = new PeriodicRun(job, ownership, port, JobEnvironment.SYSTEM.interrupts())) {
            return ownership.guard(() -> runInGuard(run, ownership));
        } catch (NotOwnerException e) {
            return Duration.ZERO;
        } catch (Exception e) {
            Throwables.throwIfInstanceOf(e, InterruptedException.class);
            throw new AssertionError(e);
        }
    }

    private Duration runInGuard(PeriodicRun run, Ownership ownership) throws InterruptedException {
        try {
            run.run();
            failures = 0;
            return pause;
        } catch (PeriodicRun.CutShort e) {
            return Duration.ZERO;
        } catch (InterruptedException e) {
            throw e;
        } catch (Throwable e) {
            Throwable failure = ApplicationFailure.of(e);
            LOG.error(
                    "The work of the election {} failed", ownership.partition().resource(), failure);
            if (++failures < JobRecord.FAILURES_MIN) {
                return pause.compareTo(RETRY) > 0 ? pause : RETRY;
            }
            failures = 0;
            ownership.giveUp("its work failed " + JobRecord.FAILURES_MIN + " times in a row: " + failure);
            return Duration.ZERO;
        }
    }
}
