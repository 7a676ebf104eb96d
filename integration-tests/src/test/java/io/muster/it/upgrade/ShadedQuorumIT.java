package io.muster.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.transport.Channels;
import io.muster.it.Artifact;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.EarlierVersion;
import io.muster.it.EmbeddedJar;
import io.muster.it.GuestNode;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.StoreNode;
import io.muster.it.Witness;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Running Ratis on Muster's libraries, in the distribution or in {@code muster-embedded}, changes neither the protocol between voters nor their files. */
@Tag("upgrade-1")
class ShadedQuorumIT {
    private static final int SHADED = 1;
    private static final int UNSHADED = 2;

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @Test
    void shadedUnshadedAndReleasedVotersFormOneQuorum() throws Exception {
        Path released = EarlierVersion.last().distributionOrSkip();
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK);
        try (Identity anna = certificates.identity(Certificates.ANNA);
                ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 3, 0, witness.nodeArgs(), certificates.required(Map.of()))) {
            cluster.connectWith(Channels.tls(anna));
            cluster.setPatience(Duration.ofSeconds(90));
            cluster.nodes().forEach(node -> node.setHome(released));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.node(UNSHADED).setHome(Distribution.home());
            restart(cluster, UNSHADED);
            cluster.node(SHADED).setHome(Distribution.home());
            cluster.node(SHADED).setArtifact(Artifact.EMBEDDED);
            cluster.node(SHADED).setHostProgram(StoreNode.class);
            restart(cluster, SHADED);
            // Its broker can be unfenced before its Raft server has started.
            cluster.awaitThat(
                    "the relocated Ratis publishes metrics",
                    () -> cluster.node(SHADED).metrics().contains("ratis_server_"));

            // The controller is killed first. In each remaining pair, both voters lead and commit without the third.
            int first = cluster.controllerId();
            for (int step = 0; step < 3; step++) {
                int absent = (first - 1 + step) % 3 + 1;
                cluster.awaitCanStop(absent);
                cluster.node(absent).kill();
                cluster.create("before-transfer-" + absent, 2, 1);
                transferController(cluster, certificates.config(Certificates.ANNA));
                cluster.create("after-transfer-" + absent, 2, 1);
                start(cluster, absent);
            }

            // The files that the relocated Ratis wrote go back to the release.
            cluster.awaitCanStop(SHADED);
            cluster.node(SHADED).stop();
            cluster.node(SHADED).setHome(released);
            cluster.node(SHADED).start();
            cluster.awaitUnfenced(1, 2, 3);
            assertThat(cluster.partitions()).hasSize(12);
            witness.seesAllServedByOneOwner(cluster);
        }
    }

    @Test
    void repliesToTheShadedRatisAreFiltered() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 1, 0, List.of(), Map.of())) {
            List<String> command = EmbeddedJar.java(
                    "-cp",
                    EmbeddedJar.path() + ":" + NodeProcess.classesOf(GuestNode.class),
                    Path.of(getClass().getResource("ShadedReplies.java").toURI())
                            .toString(),
                    cluster.node(1).config().toString());

            assertThat(Script.run(dir, command.stream().collect(Collectors.joining("' '", "'", "'"))))
                    .contains(
                            "without a voter: SQLException",
                            "own: NotLeaderException",
                            "foreign: StatusRuntimeException");
        }
    }

    private static void restart(ProcessCluster cluster, int id) {
        cluster.awaitCanStop(id);
        cluster.node(id).stop();
        start(cluster, id);
    }

    private static void start(ProcessCluster cluster, int id) {
        cluster.node(id).start();
        cluster.awaitUnfenced(1, 2, 3);
    }

    private static void transferController(ProcessCluster cluster, String credentials) {
        int before = cluster.controllerId();
        cluster.awaitThat("node " + before + " is no longer the controller", () -> {
            Distribution.run("quorum", "transfer", "--bootstrap", cluster.bootstrap(), "--config", credentials);
            return cluster.controllerId() != before;
        });
    }
}
