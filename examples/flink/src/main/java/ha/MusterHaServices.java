package ha;

import java.io.IOException;
import java.util.concurrent.Executor;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.blob.BlobUtils;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.highavailability.FileSystemApplicationResultStore;
import org.apache.flink.runtime.highavailability.FileSystemJobResultStore;
import org.apache.flink.runtime.jobmanager.ApplicationStore;
import org.apache.flink.runtime.jobmanager.DefaultApplicationStore;
import org.apache.flink.runtime.jobmanager.ExecutionPlanStore;
import org.apache.flink.runtime.jobmanager.ZooKeeperApplicationStoreUtil;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;

/**
 * Connects Flink's services to the election, the addresses and the manifest. Flink creates its stores anew for each leadership, so each
 * store uses the manifest of one ownership. Flink's {@code ZooKeeper*StoreUtil} classes only format names.
 */
final class MusterHaServices extends AbstractHaServices {
    private final Election election;
    private final Addresses addresses;

    MusterHaServices(Configuration config, Executor executor, Election election, String bootstrapServers)
            throws IOException {
        super(
                config,
                election,
                executor,
                BlobUtils.createBlobStoreFromConfig(config),
                FileSystemJobResultStore.fromConfiguration(config, executor),
                FileSystemApplicationResultStore.fromConfiguration(config, executor));
        this.election = election;
        this.addresses = new Addresses(bootstrapServers);
    }

    Election election() {
        return election;
    }

    @Override
    protected LeaderRetrievalService createLeaderRetrievalService(String component) {
        return addresses.follow(component);
    }

    @Override
    protected CheckpointRecoveryFactory createCheckpointRecoveryFactory() {
        return new CheckpointStores(election.manifest());
    }

    @Override
    protected ExecutionPlanStore createExecutionPlanStore() {
        return new Plans(election.manifest(), configuration.get(Plans.MAX_JOBS));
    }

    @Override
    protected ApplicationStore createApplicationStore() {
        return new DefaultApplicationStore<>(
                new Handles<>(election.manifest(), "application/"), ZooKeeperApplicationStoreUtil.INSTANCE);
    }

    @Override
    protected void internalCleanupJobData(JobID job) throws Exception {
        election.manifest().removeAll(CheckpointStores.prefix(job));
    }

    /** Flink has shut the cluster down for good. */
    @Override
    protected void internalCleanup() throws Exception {
        if (election.hasLeadership()) {
            election.manifest().removeAll("");
        }
    }

    @Override
    protected void internalClose() {
        election.closeMember();
        addresses.close();
    }

    @Override
    protected String getLeaderPathForResourceManager() {
        return "resource-manager";
    }

    @Override
    protected String getLeaderPathForDispatcher() {
        return "dispatcher";
    }

    @Override
    protected String getLeaderPathForJobManager(JobID job) {
        return job.toHexString();
    }

    @Override
    protected String getLeaderPathForRestServer() {
        return "rest";
    }
}
