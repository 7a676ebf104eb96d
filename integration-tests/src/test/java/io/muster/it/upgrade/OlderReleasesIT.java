package io.muster.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.EarlierVersion;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.metadata.record.LogCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This version meets nodes that it cannot run beside. Each test then follows the step that the message gives. */
@Tag("upgrade-1")
class OlderReleasesIT {
    private static final Path NEW = Distribution.home();
    private static final String FULL_STOP = "stop all nodes, copy their directories, and start the new version";

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @Test
    void aNewVoterWaitsBesideTwoOf050() throws Exception {
        Path old = EarlierVersion.V0_5_0.distributionOrSkip();
        try (ProcessCluster cluster = start(old, 0)) {
            NodeProcess first = cluster.node(1);
            restart(first, NEW);
            awaitOutput(cluster, first, "runs a release before 0.6.0");
            assertThat(first.output()).contains(FULL_STOP);
            cluster.create("beside", 2, 1);
            assertThat(cluster.quorum().getFormatLevel()).isEqualTo(8);

            restart(first, old);
            cluster.awaitUnfenced(1, 2, 3);

            first.kill();
            cluster.node(2).stop();
            cluster.node(3).stop();
            cluster.nodes().forEach(node -> start(node, NEW));
            assertWhole(cluster, 8);
        }
    }

    @Test
    void nodesOf050AreRefusedBesideTwoNewOnes() throws Exception {
        Path old = EarlierVersion.V0_5_0.distributionOrSkip();
        try (ProcessCluster cluster = start(old, 1)) {
            cluster.nodes().forEach(NodeProcess::kill);
            start(cluster.node(1), NEW);
            start(cluster.node(2), NEW);
            cluster.awaitUnfenced(1, 2);

            NodeProcess broker = cluster.node(4);
            broker.start();
            assertThat(broker.awaitExit(60)).as(broker.tail()).isNotZero();
            assertThat(broker.output()).contains("Broker 4 runs a release before 0.6.0", FULL_STOP);

            // Either its broker is refused first, or its voter meets the raised log.
            NodeProcess voter = cluster.node(3);
            voter.start();
            assertThat(voter.awaitExit(60)).as(voter.tail()).isNotZero();
            assertThat(voter.output()).containsAnyOf(FULL_STOP, "upgrade this node", "run a compatible version");

            start(voter, NEW);
            start(broker, NEW);
            cluster.awaitUnfenced(4);
            assertWhole(cluster, 6);
        }
    }

    @Test
    void aNewVoterWaitsBeside060UntilTheLevelIsFinalized() throws Exception {
        Path previous = EarlierVersion.V0_6_0.distributionOrSkip();
        try (ProcessCluster cluster = start(EarlierVersion.V0_5_0.distributionOrSkip(), 0)) {
            cluster.nodes().forEach(NodeProcess::kill);
            cluster.nodes().forEach(node -> start(node, previous));
            cluster.awaitUnfenced(1, 2, 3);

            NodeProcess first = cluster.node(1);
            restart(first, NEW);
            awaitOutput(cluster, first, "To upgrade node by node, run 'muster features finalize'");
            assertThat(cluster.quorum().getFormatLevel()).isEqualTo(8);

            Distribution.Result done = Distribution.run("features", "finalize", "--bootstrap", cluster.bootstrap());
            assertThat(done.exitCode()).as(done.all()).isZero();
            awaitOutput(cluster, first, NodeProcess.JOINED_QUORUM);
            assertWhole(cluster, 6);
        }
    }

    private ProcessCluster start(Path release, int brokers) {
        ProcessCluster cluster = ProcessCluster.prepare(dir, 3, brokers, witness.nodeArgs(), Map.of());
        try {
            cluster.setPatience(Duration.ofSeconds(60));
            cluster.nodes().forEach(node -> start(node, release));
            cluster.awaitUnfenced(IntStream.rangeClosed(1, 3 + brokers).toArray());
            cluster.create("orders", 6, 2);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static void start(NodeProcess node, Path version) {
        node.setHome(version);
        node.start();
    }

    private static void restart(NodeProcess node, Path version) {
        node.stop();
        start(node, version);
    }

    private static void awaitOutput(ProcessCluster cluster, NodeProcess node, String text) {
        cluster.awaitThat("the node logs: " + text, () -> node.output().contains(text));
    }

    private void assertWhole(ProcessCluster cluster, int partitions) throws InterruptedException {
        cluster.awaitUnfenced(1, 2, 3);
        witness.seesAllServedByOneOwner(cluster);
        assertThat(cluster.partitions()).hasSize(partitions);
        assertThat(cluster.quorum().getFormatLevel()).isEqualTo(LogCodec.OLDEST_RUNNING_LEVEL);
        for (NodeProcess node : cluster.nodes()) {
            Distribution.Result verified =
                    Distribution.run("log", "verify", "-c", node.config().toString());
            assertThat(verified.exitCode()).as(verified.all()).isZero();
        }
    }
}
