package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.NodeId;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class AutoNodeIdTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    private Muster join(LocalCluster cluster, int config, String directory, String clusterId) {
        return Muster.builder(cluster.config(config))
                .set("node.id", "auto")
                .set("log.dir", dir.resolve(directory).toString())
                .formatIfBlank(clusterId)
                .shutdownHook(false)
                .handlesAll()
                .join(new LedPartitions());
    }

    @Test
    void aBrokerKeepsItsIdIsForgottenAndMayReturn() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            var early = CompletableFuture.supplyAsync(() -> join(cluster, 2, "a", LocalCluster.CLUSTER_ID));
            cluster.start(1, new LedPartitions(), exit -> {}, Map.of("broker.forget.after.ms", "1"));
            assertJoinsAs(100_000, early.join());
            await().atMost(TIMEOUT).until(() -> cluster.image(1).broker(100_000).isEmpty());

            assertJoinsAs(100_001, join(cluster, 2, "b", LocalCluster.CLUSTER_ID));
            assertJoinsAs(100_000, join(cluster, 2, "a", LocalCluster.CLUSTER_ID));

            assertThatThrownBy(() -> join(cluster, 2, "c", StorageIdentity.randomUuid()))
                    .hasMessageContainingAll("no id was assigned", "formatted for cluster");
            assertThat(StorageDirectory.read(dir.resolve("c")).nodeId()).isEqualTo(NodeId.AUTO);
        }
    }

    /** {@code muster node} resolves the id before it starts the node. */
    @Test
    void aClusterNameFormatsTheDirectoryBeforeTheIdIsAssigned() {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            NodeConfig config = NodeConfigReader.read(
                    cluster.config(2),
                    Map.of(
                            "node.id",
                            "auto",
                            "cluster.name",
                            LocalCluster.CLUSTER_ID,
                            "log.dir",
                            dir.resolve("a").toString()));

            assertThat(AutoNodeId.resolve(config).nodeId()).isEqualTo(100_000);
        }
    }

    private static void assertJoinsAs(int id, Muster member) throws InterruptedException {
        try (member) {
            assertThat(member.awaitUnfenced(TIMEOUT)).isTrue();
            assertThat(member.nodeId()).isEqualTo(id);
        }
    }

    @Test
    void aVoterAndTheDirectoryOfAFixedIdAreRefused() {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            assertThatThrownBy(() -> join(cluster, 1, "a", LocalCluster.CLUSTER_ID))
                    .hasMessageContaining("auto is only for process.roles=broker");
            assertThatThrownBy(() -> join(cluster, 2, "data-2", LocalCluster.CLUSTER_ID))
                    .hasMessageContaining("formatted for node id 2 but this node has node id auto");
        }
    }
}
