package io.muster;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.OwnershipHandle;
import io.muster.agent.work.ApplicationFailure;
import io.muster.logging.SafeLogger;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** See {@link Workloads#periodic} and {@link Workloads#periodicWithCheckpoint}. Thread-safe. */
final class PeriodicWorkload implements Workload {
    private static final SafeLogger LOG = SafeLogger.of(PeriodicWorkload.class);

    private final ScheduledExecutorService scheduler;
    private final long pauseNs;
    private final Workloads.Job job;
    /** Null if every new owner starts with a run. */
    private final @Nullable LastRun lastRun;

    private final Map<Partition, Schedule> schedules = new ConcurrentHashMap<>();
    /** A run can outlast its ownership, and the next one may be on this broker too. */
    private final Set<Partition> running = ConcurrentHashMap.newKeySet();

    private record Schedule(Ownership ownership, Future<?> runs) {}

    PeriodicWorkload(ScheduledExecutorService scheduler, Duration pause, Workloads.Job job, @Nullable LastRun lastRun) {
        if (pause.isNegative() || pause.isZero()) {
            throw new IllegalArgumentException(
                    "The pause of a periodic job is " + pause + "; specify a positive duration.");
        }
        this.scheduler = Objects.requireNonNull(scheduler, "the scheduler");
        this.pauseNs = TimeUnit.NANOSECONDS.convert(pause);
        this.job = Objects.requireNonNull(job, "the job");
        this.lastRun = lastRun;
    }

    @Override
    public void lead(Ownership ownership) {
        long delayNs = lastRun == null
                ? 0
                : lastRun.rest(ownership, Duration.ofNanos(pauseNs)).toNanos();
        schedules.put(ownership.partition(), schedule(ownership, delayNs));
    }

    private Schedule schedule(Ownership ownership, long delayNs) {
        return new Schedule(
                ownership,
                scheduler.scheduleWithFixedDelay(() -> run(ownership), delayNs, pauseNs, TimeUnit.NANOSECONDS));
    }

    private void run(Ownership ownership) {
        // A hand-over would wait for a run that begins just before the revoke, or during beforeRelease.
        boolean isRevoked = ownership instanceof OwnershipHandle handle && !handle.admitsJob();
        if (isRevoked || !running.add(ownership.partition())) {
            return;
        }
        try {
            ownership.guard(() -> {
                job.run(ownership);
                if (lastRun != null) {
                    lastRun.save(ownerAfterRun(ownership));
                }
                return true;
            });
            report(ownership, null);
        } catch (Throwable e) { // an Error too: the scheduler would silently end the schedule
            if (!(e instanceof NotOwnerException) || ownership.isValid()) {
                Throwable failure = ApplicationFailure.of(e);
                LOG.warn(
                        "The periodic job of {} failed; it runs again after its pause", ownership.partition(), failure);
                report(ownership, failure.toString());
            }
        } finally {
            running.remove(ownership.partition());
        }
    }

    /** If a hand-over was cancelled during the run, this broker has a new ownership. That one saves, and its pause starts now. */
    private Ownership ownerAfterRun(Ownership ran) {
        Schedule current = schedules.computeIfPresent(ran.partition(), (partition, schedule) -> {
            if (schedule.ownership() == ran || scheduler.isShutdown()) {
                return schedule;
            }
            schedule.runs().cancel(false);
            return schedule(schedule.ownership(), pauseNs);
        });
        return current == null ? ran : current.ownership();
    }

    private static void report(Ownership ownership, @Nullable String failure) {
        if (ownership instanceof OwnershipHandle handle) {
            handle.jobEnded(failure);
        }
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        Schedule schedule = schedules.remove(ownership.partition());
        if (schedule != null) {
            schedule.runs().cancel(false);
        }
    }
}
