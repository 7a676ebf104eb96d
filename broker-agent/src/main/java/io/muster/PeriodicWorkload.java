package io.muster;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.work.ApplicationFailure;
import io.muster.logging.SafeLogger;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** See {@link Workloads#periodic} and {@link Workloads#periodicWithCheckpoint}. Thread-safe. */
final class PeriodicWorkload implements Workload {
    private static final SafeLogger LOG = SafeLogger.of(PeriodicWorkload.class);
    /** How soon a job with a checkpoint retries a run that its guard has rejected. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final ScheduledExecutorService scheduler;
    private final long pauseNs;
    private final Workloads.Job job;
    /** Null if every new owner starts with a run. */
    private final @Nullable LastRun lastRun;

    private final Map<Partition, Schedule> schedules = new ConcurrentHashMap<>();
    /** The newest ownership of each partition with a run in progress. A run can outlast its own, and the next one may be on this broker too. */
    private final Map<Partition, Ownership> running = new ConcurrentHashMap<>();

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
        running.replace(ownership.partition(), ownership);
        long delayNs = lastRun == null
                ? 0
                : lastRun.rest(ownership, Duration.ofNanos(pauseNs)).toNanos();
        // Atomic, because the first run may reschedule at once.
        schedules.compute(ownership.partition(), (partition, earlier) -> schedule(ownership, delayNs));
    }

    private Schedule schedule(Ownership ownership, long delayNs) {
        return new Schedule(
                ownership,
                scheduler.scheduleWithFixedDelay(() -> run(ownership), delayNs, pauseNs, TimeUnit.NANOSECONDS));
    }

    private void run(Ownership ownership) {
        // A hand-over would wait for a run that begins just before the revoke, or during beforeRelease.
        boolean isRevoked = ownership instanceof OwnershipHandle handle && !handle.admitsJob();
        if (isRevoked || running.putIfAbsent(ownership.partition(), ownership) != null) {
            return;
        }
        AtomicBoolean hasStarted = new AtomicBoolean();
        try {
            ownership.guard(() -> {
                hasStarted.set(true);
                job.run(ownership);
                if (lastRun != null) {
                    lastRun.save(ownerAfterRun(ownership));
                }
                return true;
            });
            report(ownership, null);
        } catch (Throwable e) { // an Error too: the scheduler would silently end the schedule
            if (lastRun != null && !hasStarted.get()) {
                reschedule(ownership, Math.min(pauseNs, RETRY_NS)); // a suspension must not cost a whole pause
            } else if (!(e instanceof NotOwnerException) || ownership.isValid()) {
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
        Ownership newest = running.getOrDefault(ran.partition(), ran);
        if (newest != ran) {
            reschedule(newest, pauseNs);
        }
        return newest;
    }

    /** Does nothing if the ownership was released. */
    private void reschedule(Ownership ownership, long delayNs) {
        schedules.compute(ownership.partition(), (partition, schedule) -> {
            if (schedule == null || schedule.ownership() != ownership || scheduler.isShutdown()) {
                return schedule;
            }
            schedule.runs().cancel(false);
            return schedule(ownership, delayNs);
        });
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
