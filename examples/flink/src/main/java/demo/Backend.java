package demo;

import ha.JobManager;
import ha.MusterHaServicesFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;

/** A back end for Flink's high availability, and its lines in config.yaml. */
enum Backend {
    MUSTER("Muster", JobManager.class) {
        @Override
        List<String> settings(Ports ports) {
            return List.of(
                    "high-availability.type: " + MusterHaServicesFactory.class.getName(),
                    "high-availability.muster.controller.quorum.bootstrap.servers: " + ports.musterListeners());
        }

        @Override
        List<String> jobManagerSettings(Ports ports, int id, Path directory) {
            String voters = LocalCluster.JOB_MANAGERS.stream()
                    .map(each -> each + "@" + ports.voter(each))
                    .collect(Collectors.joining(","));
            return List.of(
                    "high-availability.muster.cluster.name: flink-example",
                    "high-availability.muster.controller.quorum.voters: " + voters,
                    "high-availability.muster.node.id: " + id,
                    "high-availability.muster.listener: " + ports.musterListener(id),
                    "high-availability.muster.log.dir: " + directory.resolve("muster"),
                    "high-availability.muster.broker.session.timeout.ms: " + SESSION_MS);
        }
    },

    ZOOKEEPER("ZooKeeper", StandaloneSessionClusterEntrypoint.class) {
        @Override
        List<String> settings(Ports ports) {
            return List.of(
                    "high-availability.type: zookeeper",
                    "high-availability.zookeeper.quorum: " + Ports.HOST + ":" + ports.zooKeeper(),
                    "high-availability.zookeeper.client.session-timeout: " + SESSION_MS + "ms");
        }
    };

    /** Both back ends replace a silent leader after this time. */
    static final int SESSION_MS = 5000;

    private final String title;
    private final Class<?> jobManager;

    Backend(String title, Class<?> jobManager) {
        this.title = title;
        this.jobManager = jobManager;
    }

    /** The main class of a job manager. */
    Class<?> jobManager() {
        return jobManager;
    }

    /** For every process. */
    abstract List<String> settings(Ports ports);

    /** The additional ones of a job manager. */
    List<String> jobManagerSettings(Ports ports, int id, Path directory) {
        return List.of();
    }

    @Override
    public String toString() {
        return title;
    }
}
