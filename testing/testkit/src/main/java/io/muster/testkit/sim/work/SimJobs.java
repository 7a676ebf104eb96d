package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.metadata.image.JobRecord;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.JobState;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The outcomes of jobs that a fault lets fail, on all brokers of a cluster. They save nothing; see also {@link CountingJobs}. Not thread-safe. */
public final class SimJobs {
    /** @param sinceNs when its outcome or its {@code failing} last changed */
    private record Job(OwnershipHandle ownership, JobRecord record, long sinceNs) {}

    private final Map<Partition, Job> jobs = new HashMap<>();
    private final Set<String> failed = new HashSet<>();

    SimJobs() {}

    /** @param failure null if the run has succeeded */
    public void runEnded(OwnershipHandle ownership, @Nullable String failure, long nowNs) {
        Job before = jobs.get(ownership.partition());
        if (before == null || before.ownership != ownership) {
            before = new Job(ownership, JobRecord.NONE, nowNs);
        }
        Instant now = Instant.EPOCH.plusNanos(nowNs);
        JobRecord after = before.record.withOutcome(now, now, failure, now);
        boolean isSame = after.state().getOutcome() == before.record.state().getOutcome()
                && after.state().getFailing() == before.record.state().getFailing();
        jobs.put(ownership.partition(), new Job(ownership, after, isSame ? before.sinceNs : nowNs));
        if (failure != null) {
            failed.add(ownership.partition().toString());
        }
        JobPort.of(ownership)
                .report(new JobUpdate(this, after.state(), true, after.state().getFailures(), true, null, () -> {}));
    }

    /** The job of the valid ownership with this epoch; null if there is none, or it has changed since. */
    public @Nullable JobState unchangedSince(Partition partition, long epoch, long timeNs) {
        Job job = jobs.get(partition);
        return job != null && job.ownership.epoch() == epoch && job.ownership.isValid() && job.sinceNs <= timeNs
                ? job.record.state()
                : null;
    }

    public boolean hasEverFailed(JobInfo job) {
        return failed.contains(job.getResource() + "/" + job.getPartition());
    }
}
