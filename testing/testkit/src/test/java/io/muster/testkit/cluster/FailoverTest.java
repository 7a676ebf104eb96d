package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Muster's main job, on three real voters and a broker: the work of a killed node moves, even if that node was the controller. The test
 * allows for a busy machine, where leases can expire and other partitions can move too.
 */
class FailoverTest {
    private static final int PARTITIONS = 12;
    private static final int BROKER = 4;

    /** A request that a node has served. */
    private record Served(int node, long epoch) {}

    /** Every ownership that the application got on any node. It never forgets one, so only Muster keeps a former owner from serving. */
    private final Set<Ownership> ownerships = ConcurrentHashMap.newKeySet();

    private final Served[] last =
            IntStream.range(0, PARTITIONS).mapToObj(_ -> new Served(0, -1)).toArray(Served[]::new);

    private final class Orders implements Workload {
        @Override
        public void lead(Ownership ownership) {
            ownerships.add(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @Test
    void theWorkOfAKilledBrokerAndOfAKilledControllerMoves() {
        try (TestCluster cluster = TestCluster.start(4, _ -> new Orders())) {
            cluster.create("orders", PARTITIONS, 2);

            killAndAwaitTakeOver(cluster, BROKER);

            int controller = cluster.controller();
            killAndAwaitTakeOver(cluster, controller);
            assertThat(cluster.controller()).isNotEqualTo(controller);
        }
    }

    private void killAndAwaitTakeOver(TestCluster cluster, int victim) {
        cluster.await("node " + victim + " serves its part", () -> serveAll() && serves(victim));
        Served[] before = last.clone();

        cluster.kill(victim);

        cluster.await("the other nodes serve all partitions", () -> serveAll() && !serves(victim));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (before[partition].node() == victim) {
                assertThat(last[partition].epoch()).isGreaterThan(before[partition].epoch());
            }
        }
    }

    private boolean serves(int node) {
        return Arrays.stream(last).anyMatch(served -> served.node() == node);
    }

    /** Sends a request to each past and present owner. True if all partitions were served; fails if an owner serves after its successor. */
    private boolean serveAll() {
        return ownerships.stream()
                        .filter(Ownership::isValid)
                        .map(this::serve)
                        .distinct()
                        .count()
                == PARTITIONS;
    }

    private int serve(Ownership ownership) {
        int partition = ownership.partition().number();
        var now = new Served(ownership.nodeId(), ownership.epoch());
        if (!now.equals(last[partition])) {
            assertThat(now.epoch())
                    .as("%s: %s after %s", ownership.partition(), now, last[partition])
                    .isGreaterThan(last[partition].epoch());
        }
        last[partition] = now;
        return partition;
    }
}
