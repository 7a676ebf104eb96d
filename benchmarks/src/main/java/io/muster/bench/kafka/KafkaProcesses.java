package io.muster.bench.kafka;

import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;

/** Kafka in KRaft mode. Like the example, it flushes each write. */
final class KafkaProcesses extends ComparedCluster {
    /** Muster's session and election timeouts, as far as Kafka accepts them, and the example's lag and follower backoff. */
    private static final String EQUAL_TIMERS = """
            broker.session.timeout.ms=3000
            broker.heartbeat.interval.ms=500
            controller.quorum.fetch.timeout.ms=1000
            controller.quorum.election.timeout.ms=500
            controller.quorum.election.backoff.max.ms=500
            controller.quorum.append.linger.ms=0
            replica.lag.time.max.ms=2000
            replica.fetch.backoff.ms=20
            replica.socket.timeout.ms=5000
            """;

    private final Jvm jvm;
    private final String settings;
    private final String clusterId = Uuid.randomUuid().toString();

    /** @param settings further lines of each config file */
    KafkaProcesses(Path directory, Jvm jvm, String settings) {
        super(directory);
        this.jvm = jvm;
        this.settings = settings;
    }

    static KafkaProcesses withEqualTimers(Path directory, Jvm jvm) {
        return new KafkaProcesses(directory, jvm, EQUAL_TIMERS);
    }

    @Override
    void format(int node) {
        writeConfig(
                node,
                "controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://" + address(node, Listener.CLIENTS)
                        + ",CONTROLLER://" + address(node, Listener.QUORUM) + "\nlog.flush.interval.messages=1\n"
                        + settings);
        launcher.run(
                node,
                jvm.command("kafka.tools.StorageTool", "format", "--cluster-id=" + clusterId, "-c", config(node)));
    }

    @Override
    List<String> command(int node) {
        return jvm.command("kafka.Kafka", config(node));
    }

    @Override
    int controller() {
        try (Admin admin = admin()) {
            return await(admin.describeMetadataQuorum().quorumInfo()).leaderId();
        }
    }

    @Override
    void rebalance() {
        try (Admin admin = admin()) {
            await(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
        }
    }
}
