package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("gate")
class FailedReplicaTest {
    private final List<Ownership> owners = new CopyOnWriteArrayList<>();
    private final List<Integer> prepared = new CopyOnWriteArrayList<>();

    @MusterTest(nodes = 2)
    void aLeaderThatLosesItsDataHandsOverAndBecomesReadyAgain(TestCluster cluster) {
        cluster.joinAll(node -> new Workload() {
            @Override
            public void prepare(Partition partition) {
                prepared.add(node);
            }

            @Override
            public void lead(Ownership ownership) {
                owners.add(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        });
        cluster.create("ledger", ResourceSpec.of(1, 2).durable());
        cluster.await(
                "both replicas are ready", () -> !owners.isEmpty() && prepared.size() >= 2 && isFullyReady(cluster, 1));
        Ownership first = owners.get(0);
        prepared.clear();

        cluster.member(first.nodeId()).failReplica(first.partition(), true, "bad checksum");

        assertThat(first.isValid()).isFalse();
        cluster.await("it is led again", () -> owners.size() > 1);
        assertThat(owners.get(1).nodeId()).isNotEqualTo(first.nodeId());
        cluster.await(
                "the replica has recovered",
                () -> prepared.contains(first.nodeId()) && isFullyReady(cluster, first.nodeId()));
    }

    private static boolean isFullyReady(TestCluster cluster, int seenBy) {
        return cluster.member(seenBy).routes().replicasOf("ledger", 0).stream()
                        .filter(replica -> replica.isReady())
                        .count()
                == 2;
    }
}
