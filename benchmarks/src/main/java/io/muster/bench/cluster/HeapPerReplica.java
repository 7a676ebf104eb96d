package io.muster.bench.cluster;

import io.muster.bench.Table;
import io.muster.bench.cluster.Members.Query;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The live heap that a running broker, which is not a voter, needs for each replica that it leads. */
public final class HeapPerReplica {
    private HeapPerReplica() {}

    /** Arguments: the distribution and the number of replicas. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int replicas = Integer.parseInt(args[1]);
        try (BrokerCluster cluster = new BrokerCluster(Path.of(args[0]), NodeHosts.LOOPBACK)) {
            cluster.startVoters(Map.of());
            BrokerJvm broker =
                    cluster.startBrokers(1, 1, ManyBrokers.GRACE_PERIOD, List.of("-Xmx512m", "-XX:+UseSerialGC"));
            broker.awaitUnfenced();
            long before = broker.count(Query.HEAP);
            cluster.create(replicas, 1);
            Table.row(
                    Table.format("each replica on a running broker that leads %,d", replicas),
                    Table.format("%,d bytes", (broker.count(Query.HEAP) - before) / replicas));
            cluster.finish();
        }
    }
}
