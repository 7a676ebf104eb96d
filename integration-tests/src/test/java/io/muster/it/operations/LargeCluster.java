package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import io.muster.rpc.v1.CreateResourceRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Sets up 300 brokers, of which 299 are stand-ins, with 10,000 resources. Stateless. */
final class LargeCluster {
    private static final int BROKERS = 300;
    private static final int SMALL_RESOURCES = 9_999;

    private LargeCluster() {}

    static ProcessCluster startVoter(Path dir) {
        Map<String, String> settings = Map.of(
                "broker.session.timeout.ms", "12000", "broker.heartbeat.interval.ms", "3000", "broker.rack", "zone-1");
        return ProcessCluster.start(dir, 1, 0, List.of(), settings);
    }

    static Heartbeaters startBrokers(ProcessCluster cluster) {
        return new Heartbeaters(cluster.bootstrap(), 2, BROKERS - 1, cluster.freePort());
    }

    /** Creates the resources, and returns their number of partitions. */
    static int fill(ProcessCluster cluster) {
        cluster.awaitUnfenced(IntStream.rangeClosed(1, BROKERS).toArray());
        cluster.setPatience(Duration.ofMinutes(3));
        // The stand-ins never complete a move.
        Distribution.Result paused =
                Distribution.run("balance", "pause", "--for", "1h", "--bootstrap", cluster.bootstrap());
        assertThat(paused.exitCode()).as(paused.all()).isZero();
        createSmallResources(cluster, SMALL_RESOURCES);
        int partitions = Integer.getInteger("muster.page.partitions", 100_000);
        cluster.create("orders", partitions, 3);
        return partitions + SMALL_RESOURCES;
    }

    private static void createSmallResources(ProcessCluster cluster, int count) {
        try (MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), Duration.ofMinutes(1))) {
            for (int first = 0; first < count; first += 50) {
                IntStream.range(first, Math.min(count, first + 50))
                        .mapToObj(i -> admin.createResource(CreateResourceRequest.newBuilder()
                                .setName(String.format(Locale.ROOT, "tenant-%04d", i))
                                .setPartitions(1)
                                .setReplicas(1)
                                .build()))
                        .toList()
                        .forEach(Answers::await);
            }
        }
    }
}
