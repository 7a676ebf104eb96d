package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import io.muster.it.soak.ReplicatedExample;
import io.muster.it.soak.ReplicatedExample.Writes;
import io.muster.it.soak.SoakReport;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The replicated example of the last release, compiled against that release, gets this build's jars node by node while a producer writes. */
@Tag("upgrade")
class UpgradeUnderWritesIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 10;
    private static final int WRITES_PER_STEP = 100;

    @Test
    @Tag("trust-14")
    void noAcknowledgedWriteIsLost(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
        EarlierVersion release = EarlierVersion.last();
        Path old = release.distributionOrSkip();
        Path source = release.sourceOrSkip(dir.resolve("source"));
        try (ReplicatedExample example =
                        new ReplicatedExample(source, Distribution.classPath(old), dir.resolve("classes"));
                ProcessCluster cluster = ProcessCluster.prepare(
                        dir, SoakCluster.VOTERS, SoakCluster.ALL.size() - SoakCluster.VOTERS, List.of(), Map.of())) {
            SoakReport report = new SoakReport(dir.resolve("report"), id -> id <= SoakCluster.VOTERS);
            SoakCluster nodes = new SoakCluster(cluster, example.classes(), report);
            cluster.nodes().forEach(node -> node.setHome(old));
            nodes.startAll();
            try (MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap());
                    MusterClient client = MusterClient.start(cluster.bootstrap())) {
                Answers.await(admin.ensureResource(
                        TOPIC, ResourceSpec.of(PARTITIONS, 3).replicated(2)));
                cluster.awaitThat(
                        "the client has the routes", () -> client.routes().partitionsOf(TOPIC) == PARTITIONS);
                Writes writes = example.write(client, TOPIC, Duration.ofMillis(5));
                Deploys deploys = new Deploys(cluster, nodes, writes);
                deploys.awaitWrites();

                deploys.roll(Distribution.home(), List.of(1, 2, 3, 4));
                deploys.roll(old, List.of(4, 3, 2, 1));
                deploys.roll(Distribution.home(), List.of(1, 2));
                nodes.kill(cluster.controllerId(), deploys::awaitWrites);
                deploys.roll(Distribution.home(), List.of(3, 4, 5));
                assertThat(formatLevel(cluster)).isEqualTo(release.formatLevel());

                cluster.controller(stub -> stub.finalizeFeatures(FinalizeFeaturesRequest.getDefaultInstance()));
                assertThat(formatLevel(cluster)).isEqualTo(LogCodec.NEWEST_LEVEL);
                // The example serves reads from memory. After this deploy, it has only what was on a disk.
                deploys.roll(Distribution.home(), SoakCluster.ALL);

                assertThat(writes.verify())
                        .as("every acknowledged write is at its offset")
                        .isTrue();
            }
        }
    }

    private static int formatLevel(ProcessCluster cluster) {
        return cluster.features().getFormatLevel();
    }

    private record Deploys(ProcessCluster cluster, SoakCluster nodes, Writes writes) {
        /** Each mix of versions must acknowledge writes. */
        void roll(Path distribution, List<Integer> ids) {
            int level = distribution.equals(Distribution.home())
                    ? LogCodec.NEWEST_LEVEL
                    : EarlierVersion.last().formatLevel();
            for (int id : ids) {
                cluster.node(id).setHome(distribution);
                nodes.deploy(List.of(id));
                cluster.awaitNewestLevel(id, level);
                awaitWrites();
            }
        }

        void awaitWrites() {
            int wanted = writes.acknowledged() + WRITES_PER_STEP;
            cluster.awaitThat("further writes are acknowledged", () -> writes.acknowledged() >= wanted);
        }
    }
}
