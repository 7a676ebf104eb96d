package io.muster.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.MusterClient;
import io.muster.it.Distribution;
import io.muster.it.EarlierVersion;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Witness;
import io.muster.metadata.record.LogCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A live cluster of the last release is upgraded node by node, rolled back, and upgraded for good. */
@Tag("upgrade-1")
class UpgradeIT {
    private static final Path NEW = Distribution.home();

    @TempDir
    Path dir;

    @AutoClose
    private final Witness witness = new Witness();

    private int created;

    @Test
    @Tag("trust-14")
    void aClusterGoesForthAndBackUntilItsLevelIsFinal() throws Exception {
        EarlierVersion release = EarlierVersion.last();
        Path old = release.distributionOrSkip();
        int level = release.formatLevel();
        boolean raisesLevel = level < LogCodec.NEWEST_LEVEL;
        try (ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 1, witness.nodeArgs(), Map.of());
                MusterClient client = MusterClient.start(cluster.bootstrap())) {
            cluster.setPatience(Duration.ofSeconds(90));
            cluster.nodes().forEach(node -> node.setHome(old));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3, 4);
            cluster.create("orders", 12, 2);
            cluster.awaitThat(
                    "a client of this version follows the earlier voters",
                    () -> client.routes().leaderOf("orders", 11).isPresent());

            int leader = cluster.controllerId();
            for (int step = 0; step < 3; step++) {
                replace(
                        cluster,
                        (leader - 1 + step) % 3 + 1,
                        NEW,
                        step == 1); // the leader first, another one by kill -9
            }
            if (raisesLevel) {
                Distribution.Result early = muster(cluster, "features", "finalize");
                assertThat(early.exitCode()).as(early.all()).isNotZero();
                assertThat(early.err()).contains("Node 4 can read format level " + level + " at most. Upgrade it.");
            }
            assertThat(cluster.features().getFormatLevel()).isEqualTo(level);

            for (int id = 1; id <= 3; id++) {
                replace(cluster, id, old, id == 2);
            }
            assertThat(verifiesLog(cluster, old)).isTrue();
            for (int id = 4; id >= 1; id--) {
                replace(cluster, id, NEW, id == 3);
            }
            Distribution.Result done = muster(cluster, "features", "finalize");
            assertThat(done.exitCode()).as(done.all()).isZero();
            assertThat(done.out())
                    .contains(
                            raisesLevel
                                    ? "The format level is " + LogCodec.NEWEST_LEVEL + " (was " + level + ")"
                                    : "already at format level " + level);
            assertThat(muster(cluster, "resources", "alter", "orders", "--release-timeout", "1m")
                            .exitCode())
                    .isZero();
            cluster.create("after", 3, 2);
            cluster.awaitThat(
                    "the client has followed the upgrade",
                    () -> client.routes().leaderOf("after", 2).isPresent());

            NodeProcess late = cluster.node(3);
            late.stop();
            late.setHome(old);
            late.start();
            if (raisesLevel) {
                assertThat(late.awaitExit(60)).as(late.tail()).isNotZero();
                assertThat(late.output()).containsAnyOf("upgrade this node", "run a compatible version");
                late.setHome(NEW);
                late.start();
            }
            cluster.awaitUnfenced(1, 2, 3, 4);
            witness.seesAllServedByOneOwner(cluster);
        }
    }

    /** Restarts a node with another version. The cluster must take a change before and after. */
    private void replace(ProcessCluster cluster, int id, Path version, boolean isKilled) {
        cluster.awaitCanStop(id);
        NodeProcess node = cluster.node(id);
        if (isKilled) {
            node.kill();
        } else {
            node.stop();
        }
        node.setHome(version);
        node.start();
        cluster.awaitUnfenced(1, 2, 3, 4);
        cluster.create("step-" + created++, 2, 2);
        cluster.awaitAllLedBy(1, 2, 3, 4);
    }

    private static Distribution.Result muster(ProcessCluster cluster, String group, String command, String... more) {
        List<String> words = new java.util.ArrayList<>(List.of(group, command));
        words.addAll(List.of(more));
        words.addAll(List.of("--bootstrap", cluster.bootstrap()));
        return Distribution.run(words.toArray(new String[0]));
    }

    /** Has the given version check the log of node 1, which is stopped meanwhile. */
    private static boolean verifiesLog(ProcessCluster cluster, Path version) throws Exception {
        NodeProcess node = cluster.node(1);
        node.stop();
        int exit = new ProcessBuilder(
                        version.resolve("bin/muster").toString(),
                        "log",
                        "verify",
                        "-c",
                        node.config().toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        node.start();
        cluster.awaitUnfenced(1, 2, 3, 4);
        return exit == 0;
    }
}
