package io.muster.agent.core.port;

import io.muster.rpc.v1.JobState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The periodic job of one ownership at one instant.
 *
 * @param job identifies it, because a workload may forward its calls to several jobs
 * @param hasRun a run has ended under this ownership
 * @param ownFailures how many of the state's failures happened under this ownership
 * @param blamesProcess false if its failures are no evidence against this process, as those of single keys
 * @param untilOverdue negative if it is overdue already; null if it never will be
 * @param runNow asks for one run; not called on the agent's thread
 */
public record JobUpdate(
        Object job,
        JobState state,
        boolean hasRun,
        long ownFailures,
        boolean blamesProcess,
        @Nullable Duration untilOverdue,
        Runnable runNow) {
    /** The ownership has a job that starts later. */
    public static final JobUpdate PENDING =
            new JobUpdate("pending", JobState.getDefaultInstance(), false, 0, false, null, () -> {});
}
