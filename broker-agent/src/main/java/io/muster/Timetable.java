package io.muster;

import io.muster.agent.Partition;
import io.muster.metadata.image.JobRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;

/** Decides when the job of a {@link PeriodicWorkload} is due, as functions of its record. Stateless. */
interface Timetable {
    /** How soon a job retries a run that could not start. */
    Duration RETRY = Duration.ofSeconds(1);

    default Duration retry() {
        return RETRY;
    }

    /** True if its times are durations, which a step of the wall clock must not change. */
    boolean isInterval();

    /** True if {@link #resume} also plans the next run. */
    boolean plansAtOnce();

    /** True if a new owner starts with a run after one has failed. */
    default boolean repeatsFailedRun() {
        return false;
    }

    /** The record with which an ownership begins. Calls no code of the application. */
    JobRecord resume(Partition partition, JobRecord stored, Instant now);

    /**
     * The record with the time of its next run. May call the application's schedule.
     *
     * @param isPlanned false if the record's next time is an earlier owner's
     * @param zones gives the zone to use for the saved one
     */
    JobRecord plan(
            Partition partition, JobRecord record, boolean isPlanned, Function<String, ZoneId> zones, Instant now);

    /** The record after a scheduled run. Its next time is null if the application's schedule has failed. */
    JobRecord afterRun(JobRecord record, Workloads.Run run);

    /** The record after any run that has succeeded, and after {@link #afterRun}. */
    default JobRecord afterSuccess(JobRecord record) {
        return record;
    }
}
