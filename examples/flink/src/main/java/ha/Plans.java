package ha;

import java.util.Collection;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.runtime.jobmanager.DefaultExecutionPlanStore;
import org.apache.flink.runtime.jobmanager.NoOpExecutionPlanStoreWatcher;
import org.apache.flink.runtime.jobmanager.ZooKeeperExecutionPlanStoreUtil;
import org.apache.flink.runtime.persistence.IntegerResourceVersion;
import org.apache.flink.streaming.api.graph.ExecutionPlan;
import org.apache.flink.util.FlinkException;

/** The submitted jobs. Each needs an endpoint, and a member's endpoints may take 16 KiB, so their number is limited. */
final class Plans extends DefaultExecutionPlanStore<IntegerResourceVersion> {
    /** The default fits host names of up to 60 characters. */
    static final ConfigOption<Integer> MAX_JOBS =
            ConfigOptions.key("high-availability.max-jobs").intType().defaultValue(100);

    private final int maxJobs;

    Plans(Manifest manifest, int maxJobs) {
        super(
                new Handles<>(manifest, "plan/"),
                NoOpExecutionPlanStoreWatcher.INSTANCE,
                ZooKeeperExecutionPlanStoreUtil.INSTANCE);
        this.maxJobs = maxJobs;
    }

    /** Flink returns the exception to the client that submits the job. */
    @Override
    public void putExecutionPlan(ExecutionPlan plan) throws Exception {
        Collection<JobID> jobs = getJobIds();
        if (jobs.size() >= maxJobs && !jobs.contains(plan.getJobID())) {
            throw new FlinkException("The cluster has reached its limit of " + maxJobs + " jobs (" + MAX_JOBS.key()
                    + "). Cancel a job, or use another cluster.");
        }
        super.putExecutionPlan(plan);
    }
}
