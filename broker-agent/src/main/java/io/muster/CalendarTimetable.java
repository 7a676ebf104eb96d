package io.muster;

import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import io.muster.agent.Partition;
import io.muster.agent.work.ScheduleKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.JobRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The times of a {@link Schedule}. They follow from the record, and the local clock only says whether one has come, so owners whose clocks
 * differ agree on them. A tick that has passed is made up only if the record's next time has passed too: otherwise the schedule has changed, and
 * the tick was never due. A record without that time is one of an unchanged schedule.
 */
record CalendarTimetable(Schedule schedule) implements Timetable {
    private static final SafeLogger LOG = SafeLogger.of(CalendarTimetable.class);
    /** A record that is further ahead comes from a wrong clock, and would stop the job until that time. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(5);

    CalendarTimetable {
        Objects.requireNonNull(schedule, "the schedule");
    }

    @Override
    public boolean isInterval() {
        return schedule instanceof ScheduleKind.Interval;
    }

    @Override
    public boolean plansAtOnce() {
        return false;
    }

    /** A job without a position gets one now, or a failover could skip its first run. */
    @Override
    public JobRecord resume(Partition partition, JobRecord stored, Instant now) {
        Instant time = stored.time();
        if (time != null && !time.isAfter(now.plus(CLOCK_SKEW_MAX))) {
            return stored;
        }
        if (time != null) {
            LOG.warn(
                    "The periodic job of {} has recorded the future time {}, so its schedule starts again now. Check the clocks of the brokers",
                    partition,
                    time);
        }
        return stored.startedAt(now);
    }

    @Override
    public JobRecord plan(
            Partition partition, JobRecord known, boolean isPlanned, Function<String, ZoneId> zones, Instant now) {
        JobRecord record = isInterval() ? known : resume(partition, known, now);
        String saved = record.state().getZone();
        String zone = schedule instanceof ScheduleKind.Cron cron && cron.lacksZone()
                ? zones.apply(saved).getId()
                : "";
        if (isPlanned && record.next() != null && zone.equals(saved)) {
            return record;
        }
        if (!saved.isEmpty() && !zone.isEmpty() && !zone.equals(saved)) {
            LOG.warn(
                    "The job {} changes its time zone from {} to {}, because no running node with the job has the former. Set its zone to prevent that",
                    partition.resource(),
                    saved,
                    zone);
        }
        return record.withNext(due(record, zone, now)).withSchedule(describe(), zone);
    }

    private String describe() {
        return schedule instanceof ScheduleKind kind ? kind.describe() : "custom";
    }

    private Instant due(JobRecord record, String zone, Instant now) {
        Instant saved = record.next();
        if (saved == null || isInterval()) {
            return counted(record, zone);
        }
        return schedule instanceof ScheduleKind.Cron
                ? dueOfCron(record, saved, zone, now)
                : dueOfFunction(record, saved, now);
    }

    private Instant dueOfCron(JobRecord record, Instant saved, String zone, Instant now) {
        Instant last = Objects.requireNonNull(record.time());
        if (!saved.isAfter(now)) {
            return saved;
        }
        if (!record.hasSchedule(describe())) {
            return after(last.isAfter(now) ? last : now, zone);
        }
        if (zone.equals(record.state().getZone()) || record.state().getEnded()) {
            return saved;
        }
        // The same ticks in another zone. The one nearest to the saved time takes its place, so none is repeated or
        // skipped.
        Instant nearest = after(last.plus(Duration.between(last, saved).dividedBy(2)), zone);
        return nearest.isAfter(now) ? nearest : saved;
    }

    /** Only its answers tell whether a function has changed. */
    private Instant dueOfFunction(JobRecord record, Instant saved, Instant now) {
        Instant counted = counted(record, "");
        if (counted.isAfter(now) || !saved.isAfter(counted)) {
            return counted;
        }
        // A function with jitter differs at each call, although it has not changed.
        return !saved.isAfter(now) || !counted.equals(counted(record, "")) ? saved : after(now, "");
    }

    /** The time after the record's position. */
    private Instant counted(JobRecord record, String zone) {
        List<Instant> run = record.run();
        Instant time = Objects.requireNonNull(record.time());
        if (!run.isEmpty()) {
            return next(new Run(run.get(0), time, run.getLast()), zone);
        }
        return zone.isEmpty() ? orNever(schedule.first(time)) : after(time, zone);
    }

    private Instant after(Instant time, String zone) {
        return next(new Run(time, time, time), zone);
    }

    private Instant next(Run last, String zone) {
        return orNever(
                !zone.isEmpty() && schedule instanceof ScheduleKind.Cron cron
                        ? cron.next(last.due(), last.start(), last.end(), ZoneId.of(zone))
                        : schedule.next(last));
    }

    private static Instant orNever(@Nullable Instant time) {
        return time == null ? Instant.MAX : time;
    }

    @Override
    public JobRecord afterRun(JobRecord record, Run run) {
        JobRecord done = record.withRun(List.of(run.due(), run.start(), run.end()));
        try {
            return done.withNext(next(run, record.state().getZone()));
        } catch (Throwable e) { // the run must be saved; the next plan asks again, and reports the failure
            return done.withNext(null);
        }
    }
}
