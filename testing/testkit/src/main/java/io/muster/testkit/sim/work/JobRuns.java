package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.metadata.image.JobRecord;
import io.muster.rpc.v1.JobInfo;
import io.muster.testkit.invariant.Invariants;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The runs of the {@link CountingJobs} on all brokers, and their oracle: a run that was saved as done has done all its items. Not thread-safe. */
public final class JobRuns {
    private static final int INVARIANT = 27;

    private record Run(Partition partition, Instant end) {}

    private final Invariants invariants;
    private final Map<Run, Integer> itemsLeft = new HashMap<>();
    private final Set<String> disturbed = new HashSet<>();
    private final Set<Fiber> fibers = new LinkedHashSet<>();

    JobRuns(Invariants invariants) {
        this.invariants = invariants;
    }

    /** One partition in five has such a job, which is the only user of its checkpoint. */
    static boolean hasJob(Partition partition) {
        return (partition.resourceId() + partition.number()) % 5 == 0;
    }

    /** True if the long guarded actions of the partition are periodic runs. */
    public static boolean runsActions(Partition partition) {
        return partition.number() % 2 == 1;
    }

    void ended(Partition partition, long nowNs, int left) {
        itemsLeft.put(new Run(partition, Instant.EPOCH.plusNanos(nowNs)), left);
        if (left > 0) {
            disturbed.add(partition.toString());
        }
    }

    /** True if a run of the job has left items undone. */
    public boolean wasEverDisturbed(JobInfo job) {
        return disturbed.contains(job.getResource() + "/" + job.getPartition());
    }

    void committed(Partition partition, String checkpoint) {
        JobRecord record = JobRecord.parse(checkpoint).orElseThrow();
        invariants.judge(
                INVARIANT,
                record.state().getFailures() == 0,
                () -> "a run of " + partition + " that only Muster can have ended was saved as a failure: "
                        + checkpoint);
        // The position is the end of the last successful run.
        for (Instant end : record.run()) {
            int left = itemsLeft.getOrDefault(new Run(partition, end), -1);
            invariants.judge(
                    INVARIANT,
                    left == 0,
                    () -> "a run of " + partition + " was saved as done without all its items: " + checkpoint);
        }
    }

    Set<Fiber> fibers() {
        return fibers;
    }

    /** Ends the threads of the runs in progress, at the end of a simulation. */
    public void abortAll() {
        List.copyOf(fibers).forEach(Fiber::abort);
    }
}
