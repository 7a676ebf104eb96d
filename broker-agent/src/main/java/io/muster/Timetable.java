package io.muster;

import io.muster.agent.Ownership;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides when a {@link PeriodicWorkload} runs its job, and records the runs. Only {@link #lead} and {@link #release} may overlap other calls for a partition. */
interface Timetable {
    /** How soon a job retries a run that its guard has rejected. */
    Duration RETRY = Duration.ofSeconds(1);

    /** The time between two attempts, unless another method gives one. */
    Duration pause();

    /** Returns the time until the first attempt. */
    Duration lead(Ownership ownership);

    /** The time until the next attempt: zero if a run is due, and null if every attempt is a run. */
    @Nullable
    Duration untilDue(Ownership ownership);

    /** The time until the next attempt if the guard has rejected one; null for the pause. */
    @Nullable
    Duration afterRejection();

    /**
     * Runs the job, inside the guard.
     *
     * @param owner after the run, the ownership that records it
     */
    void run(Workloads.Job job, Ownership ownership, Supplier<Ownership> owner) throws Exception;

    void release(Ownership ownership);
}
