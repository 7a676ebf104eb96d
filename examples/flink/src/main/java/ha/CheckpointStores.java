package ha;

import java.util.Collection;
import java.util.concurrent.Executor;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.execution.RecoveryClaimMode;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.CheckpointStoreUtil;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.checkpoint.DefaultCompletedCheckpointStore;
import org.apache.flink.runtime.checkpoint.DefaultCompletedCheckpointStoreUtils;
import org.apache.flink.runtime.checkpoint.ZooKeeperCheckpointStoreUtil;
import org.apache.flink.runtime.state.SharedStateRegistryFactory;

/** The completed checkpoints of each job, and the counter of their ids. */
record CheckpointStores(Manifest manifest) implements CheckpointRecoveryFactory {
    static String prefix(JobID job) {
        return "job/" + job + "/";
    }

    @Override
    public CompletedCheckpointStore createRecoveredCompletedCheckpointStore(
            JobID job, int retained, SharedStateRegistryFactory registries, Executor io, RecoveryClaimMode mode)
            throws Exception {
        Handles<CompletedCheckpoint> handles = new Handles<>(manifest, prefix(job) + "checkpoint/", retained);
        CheckpointStoreUtil names = ZooKeeperCheckpointStoreUtil.INSTANCE;
        Collection<CompletedCheckpoint> found =
                DefaultCompletedCheckpointStoreUtils.retrieveCompletedCheckpoints(handles, names);
        return new DefaultCompletedCheckpointStore<>(
                retained, handles, names, found, registries.create(io, found, mode), io);
    }

    @Override
    public CheckpointIDCounter createCheckpointIDCounter(JobID job) {
        return new Counter(manifest, prefix(job) + "counter");
    }
}
