package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a cluster whose smallest voter has no broker, and therefore no registration that shows its heap. */
@Tag("quorum-7")
class MetadataQuotaIT {
    private static final int TENANTS_MAX = 2_000;
    private static final int AT_ONCE = 4;

    @TempDir
    Path dir;

    @Test
    void aFullClusterRejectsGrowthRestartsAndDeletes() {
        try (ProcessCluster cluster =
                        ProcessCluster.prepare(dir, 3, 0, List.of(), Map.of("snapshot.interval.batches", "100"));
                MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap())) {
            NodeProcess small = cluster.node(3);
            small.setEnvironment(Map.of("MUSTER_HEAP_OPTS", "-Xmx128m", "MUSTER_PROCESS_ROLES", "controller"));
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2);
            cluster.awaitThat("voter 3 has joined", () -> small.output().contains("started in the quorum"));

            assertThatThrownBy(() -> fill(admin)).hasMessageContaining("heap of voter 3");
            assertThat(Answers.await(admin.listResources()).getResourcesList().stream()
                            .map(ResourceInfo::getName)
                            .toList())
                    .hasSizeBetween(1_300, 1_450)
                    .doesNotHaveDuplicates();
            assertThat(small.isAlive()).as(small.tail()).isTrue();

            cluster.nodes().forEach(NodeProcess::kill);
            cluster.node(1).start();
            cluster.node(2).start();
            cluster.awaitUnfenced(1, 2);
            assertThatThrownBy(() -> create(admin, TENANTS_MAX).join()).hasMessageContaining("heap of voter 3");

            small.start();
            cluster.node(1).kill();
            cluster.awaitState(BrokerState.FENCED, 1);
            cluster.awaitUnfenced(2);
            Answers.await(admin.deleteResource(
                    DeleteResourceRequest.newBuilder().setName("tenant-0000").build()));
            assertThat(create(admin, TENANTS_MAX).join().getOffset()).isPositive();
        }
    }

    private static void fill(MusterAdmin admin) {
        for (int first = 0; first < TENANTS_MAX; first += AT_ONCE) {
            CompletableFuture.allOf(IntStream.range(first, first + AT_ONCE)
                            .mapToObj(tenant -> create(admin, tenant))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static CompletableFuture<CreateResourceReply> create(MusterAdmin admin, int tenant) {
        var request = CreateResourceRequest.newBuilder()
                .setName(String.format(Locale.ROOT, "tenant-%04d", tenant))
                .setPartitions(1)
                .setReplicas(1);
        for (int i = 0; i < 32; i++) {
            request.putProperties(i + "k".repeat(247), "v".repeat(249));
        }
        return admin.createResource(request.build()).toCompletableFuture();
    }
}
