package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relocating Ratis in {@code muster-embedded} changes neither the protocol between voters nor their files. */
@Tag("upgrade")
class ShadedQuorumIT {
    private static final int SHADED = 1;
    private static final int UNSHADED = 2;

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    @Test
    void shadedUnshadedAndReleasedVotersFormOneQuorum() throws Exception {
        Path released = EarlierVersion.LEVEL_5.distributionOrSkip();
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, witness.nodeArgs(), Map.of())) {
            cluster.setPatience(Duration.ofSeconds(90));
            cluster.nodes().forEach(node -> node.setHome(released));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.node(UNSHADED).setHome(Distribution.home());
            restart(cluster, UNSHADED);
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
                transferController(cluster);
                cluster.create("after-transfer-" + absent, 2, 1);
                start(cluster, absent);
            }

            // The files that the relocated Ratis wrote go back to the release.
            cluster.awaitCanStop(SHADED);
            cluster.node(SHADED).stop();
            cluster.node(SHADED).start();
            cluster.awaitUnfenced(1, 2, 3);
            assertThat(cluster.partitions()).hasSize(12);
            witness.seesAllServedByOneOwner(cluster);
        }
    }

    private static void restart(ProcessCluster cluster, int id) {
        cluster.awaitCanStop(id);
        cluster.node(id).stop();
        start(cluster, id);
    }

    private static void start(ProcessCluster cluster, int id) {
        if (id == SHADED) {
            cluster.node(id).startShaded(StoreNode.class);
        } else {
            cluster.node(id).start();
        }
        cluster.awaitUnfenced(1, 2, 3);
    }

    private static void transferController(ProcessCluster cluster) {
        int before = cluster.controllerId();
        cluster.awaitThat("node " + before + " is no longer the controller", () -> {
            Distribution.run("quorum", "transfer", "--bootstrap", cluster.bootstrap());
            return cluster.controllerId() != before;
        });
    }
}
