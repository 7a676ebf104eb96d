package io.muster.agent;

import java.time.Duration;

/**
 * Throw this from {@link Workload#lead} or {@link Workload#prepare} when the work cannot start yet although nothing is wrong. For example, the
 * last owner still has a lock on the store because its process is paused. Muster retries the call after the pause. The partition stays with
 * this broker. It does not count as a failure.
 *
 * <p>The partition has no leader while it waits. The metric {@code muster_agent_partitions_waiting} shows that. After {@link #PATIENCE} without
 * success, each further {@code RetryLater} counts as a failure, so that another broker is tried.
 */
public final class RetryLater extends Exception {
    private static final long serialVersionUID = 1;

    /** The minimum pause; shorter values are raised to it. */
    public static final Duration SHORTEST = Duration.ofMillis(10);

    /** The maximum pause; longer values are capped. */
    public static final Duration LONGEST = Duration.ofSeconds(60);

    /** How long, within one leadership, retries do not count as failures. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Duration pause;

    /** Requests a retry after {@code pause}, which is clamped between {@link #SHORTEST} and {@link #LONGEST}. */
    public RetryLater(Duration pause) {
        this(pause, "");
    }

    /**
     * Like {@link #RetryLater(Duration)}, with a reason.
     *
     * @param waitsFor the reason, for the log: "the store is locked by process 4711"
     */
    public RetryLater(Duration pause, String waitsFor) {
        super(waitsFor);
        if (pause.compareTo(SHORTEST) < 0) {
            this.pause = SHORTEST;
        } else {
            this.pause = pause.compareTo(LONGEST) > 0 ? LONGEST : pause;
        }
    }

    /** The delay before the retry. */
    public Duration pause() {
        return pause;
    }
}
