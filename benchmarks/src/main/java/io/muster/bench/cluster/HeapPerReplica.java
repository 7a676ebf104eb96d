package io.muster.bench.cluster;

import io.muster.bench.Table;
import io.muster.bench.cluster.Members.Query;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The live heap that running brokers, which are not voters, need for each replica. Every broker holds every partition. */
public final class HeapPerReplica {
    private static final List<String> FLAGS = List.of("-Xmx1g", "-XX:+UseSerialGC");
    private static final int SAMPLES = 4;
    private static final long SAMPLE_INTERVAL_MS = 1_000;

    private HeapPerReplica() {}

    /** Arguments: the distribution, and the numbers of partitions and of their replicas. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int partitions = Integer.parseInt(args[1]);
        int replicas = Integer.parseInt(args[2]);
        try (BrokerCluster cluster = new BrokerCluster(Path.of(args[0]), NodeHosts.LOOPBACK)) {
            cluster.startVoters(Map.of());
            BrokerJvm jvm = cluster.startBrokers(1, replicas, ManyBrokers.GRACE_PERIOD, FLAGS);
            jvm.awaitUnfenced();
            long before = jvm.count(Query.HEAP);
            cluster.create(partitions, replicas);
            Table.row(
                    Table.format("each replica on a running broker, %,d × %d", partitions, replicas),
                    Table.format("%,d bytes", (heapAtRest(jvm) - before) / partitions / replicas));
            cluster.finish();
        }
    }

    /** Queues still hold callbacks and reports directly after a creation. */
    private static long heapAtRest(BrokerJvm jvm) throws InterruptedException {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < SAMPLES; i++) {
            Thread.sleep(SAMPLE_INTERVAL_MS);
            least = Math.min(least, jvm.count(Query.HEAP));
        }
        return least;
    }
}
