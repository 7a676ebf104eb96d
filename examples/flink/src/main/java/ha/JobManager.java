package ha;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.IllegalConfigurationException;
import org.apache.flink.runtime.entrypoint.ClusterEntrypointUtils;
import org.apache.flink.runtime.entrypoint.EntrypointClusterConfigurationParserFactory;
import org.apache.flink.runtime.entrypoint.SessionClusterEntrypoint;
import org.apache.flink.runtime.entrypoint.component.DefaultDispatcherResourceManagerComponentFactory;
import org.apache.flink.runtime.entrypoint.component.DispatcherResourceManagerComponentFactory;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.resourcemanager.StandaloneResourceManagerFactory;
import org.apache.flink.runtime.util.JvmShutdownSafeguard;
import org.slf4j.LoggerFactory;

/** A job manager of a standalone session cluster, with {@link GuardedRpc}. It takes the arguments of Flink's own entry point. */
public final class JobManager extends SessionClusterEntrypoint {
    private JobManager(Configuration config) {
        super(config);
    }

    public static void main(String[] args) {
        JvmShutdownSafeguard.installAsShutdownHook(LoggerFactory.getLogger(JobManager.class));
        var options = ClusterEntrypointUtils.parseParametersOrExit(
                args, new EntrypointClusterConfigurationParserFactory(), JobManager.class);
        runClusterEntrypoint(new JobManager(loadConfiguration(options)));
    }

    @Override
    protected DispatcherResourceManagerComponentFactory createDispatcherResourceManagerComponentFactory(
            Configuration unused) {
        var flink = DefaultDispatcherResourceManagerComponentFactory.createSessionComponentFactory(
                StandaloneResourceManagerFactory.getInstance());
        return (config, id, io, rpc, ha, blobs, heartbeats, tokens, metrics, archive, queries, enrichers, errors) -> {
            GuardedRpc guarded = new GuardedRpc(rpc, election(ha)::currentLeadership);
            return flink.create(
                    config,
                    id,
                    io,
                    guarded,
                    ha,
                    blobs,
                    heartbeats,
                    tokens,
                    metrics,
                    archive,
                    queries,
                    enrichers,
                    errors);
        };
    }

    private static Election election(HighAvailabilityServices services) {
        if (services instanceof MusterHaServices muster) {
            return muster.election();
        }
        throw new IllegalConfigurationException(
                "Set high-availability.type to " + MusterHaServicesFactory.class.getName() + ".");
    }
}
