package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.ProofOfDeath;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.PartitionInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crashes, pauses and restarts of real processes. Every scenario ends with the cluster whole, without an operator. */
class CrashIT {
    private static final int PARTITIONS = 60;

    @TempDir
    Path dir;

    /** For the scenarios that lose one of three nodes once. Together they stay below the number of losses that counts as flapping. */
    private static @Nullable ProcessCluster shared;

    @TempDir
    static Path sharedDir;

    @AfterAll
    static void stopSharedCluster() {
        if (shared != null) {
            shared.close();
        }
    }

    /** Restarts what an earlier scenario left stopped, and waits until every node leads. */
    private static ProcessCluster healthyCluster() {
        if (shared == null) { // on demand, because only the gate's tests use it
            shared = ProcessCluster.start(sharedDir, 3, 0);
            shared.create("orders", PARTITIONS, 2);
        }
        shared.nodes().stream().filter(node -> !node.isAlive()).forEach(NodeProcess::start);
        shared.awaitUnfenced(1, 2, 3);
        IntStream.of(1, 2, 3).forEach(shared::awaitLeads);
        shared.awaitAllLedBy(1, 2, 3);
        return shared;
    }

    @Test
    @Tag("gate")
    void killedBrokerIsFencedAndItsWorkMovesAndItComesBack() {
        ProcessCluster cluster = healthyCluster();
        int victim = otherThan(cluster.controllerId());
        List<PartitionInfo> before = cluster.partitions();
        assertThat(before).anyMatch(partition -> partition.getLeader() == victim);

        cluster.node(victim).kill();

        cluster.awaitAllLedBy(without(victim));
        cluster.awaitState(BrokerState.FENCED, victim);
        assertThat(cluster.broker(victim).getReason()).isNotEmpty();
        assertEpochsRose(before, cluster.partitions(), victim);
        long oldEpoch = cluster.broker(victim).getBrokerEpoch();

        cluster.node(victim).start();
        cluster.awaitUnfenced(victim);
        cluster.awaitLeads(victim);
        assertThat(cluster.broker(victim).getBrokerEpoch()).isGreaterThan(oldEpoch);
    }

    /** A cluster that waited for this session or its lease would not be done in time: the old process is proved dead before the new one asks. */
    @Test
    @Tag("faults-1")
    void restartedBrokerTakesOverFromItselfAtOnceIfItsResourcesTrustTheProof() {
        Map<String, String> slow = Map.of("broker.session.timeout.ms", "120000");
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 1, List.of(), slow)) {
            cluster.create(CreateResourceRequest.newBuilder()
                    .setName("orders")
                    .setPartitions(PARTITIONS)
                    .setReplicas(2)
                    .setProofOfDeath(ProofOfDeath.PROOF_OF_DEATH_ALWAYS));
            cluster.awaitLeads(4);
            long oldEpoch = cluster.broker(4).getBrokerEpoch();

            cluster.node(4).kill();
            cluster.node(4).start();

            cluster.awaitThat("broker 4 is back under a new epoch", () -> {
                BrokerInfo broker = cluster.broker(4);
                return broker.getBrokerEpoch() > oldEpoch && broker.getState() == BrokerState.UNFENCED;
            });
            cluster.awaitLeads(4);
        }
    }

    @Test
    @Tag("gate")
    void killedControllerIsReplacedAndItsWorkMoves() {
        ProcessCluster cluster = healthyCluster();
        int victim = cluster.controllerId();
        long term = cluster.quorum().getLeaderEpoch();

        cluster.node(victim).kill();

        cluster.awaitAllLedBy(without(victim));
        assertThat(cluster.quorum().getLeaderEpoch()).isGreaterThan(term);
        assertThat(cluster.controllerId()).isNotEqualTo(victim);

        cluster.node(victim).start();
        cluster.awaitUnfenced(1, 2, 3);
        cluster.awaitLeads(victim);
    }

    @Test
    @Tag("gate")
    void everythingKilledAtOnceComesBackWithWhatWasAcknowledged() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 0)) {
            cluster.create("orders", PARTITIONS, 2);
            cluster.create("payments", 7, 3);
            cluster.nodes().forEach(NodeProcess::kill);

            cluster.nodes().forEach(NodeProcess::start);

            cluster.awaitUnfenced(1, 2, 3);
            cluster.awaitAllLedBy(1, 2, 3);
            assertThat(cluster.partitions()).hasSize(PARTITIONS + 7);
        }
    }

    @Test
    @Tag("faults-1")
    void pausedBrokerIsFencedAndJoinsAgainWhenItWakes() {
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 1, List.of(), ProcessCluster.PRODUCTION_TIMEOUTS)) {
            cluster.create("orders", PARTITIONS, 2);
            cluster.awaitLeads(4);

            cluster.node(4).pause();
            cluster.awaitState(BrokerState.FENCED, 4);
            cluster.awaitAllLedBy(1, 2, 3);

            cluster.node(4).resume();
            cluster.awaitUnfenced(4);
            cluster.awaitLeads(4);
        }
    }

    @Test
    @Tag("gate")
    void pausedControllerIsDeposedAndFollowsWhenItWakes() {
        ProcessCluster cluster = healthyCluster();
        int victim = cluster.controllerId();

        cluster.node(victim).pause();
        try {
            cluster.awaitAllLedByAsking(without(victim));
        } finally {
            cluster.node(victim).resume();
        }
        cluster.awaitUnfenced(1, 2, 3);
        cluster.awaitLeads(victim);
    }

    private static int owner(PartitionInfo partition) {
        return partition.getLeader() >= 0 ? partition.getLeader() : partition.getReleasing();
    }

    private static int otherThan(int id) {
        return id == 1 ? 2 : 1;
    }

    private static int[] without(int id) {
        return IntStream.of(1, 2, 3).filter(i -> i != id).toArray();
    }

    /** A partition with a new leader has a higher epoch, and no partition has a lower one. A hand-over in progress keeps the epoch. */
    private static void assertEpochsRose(List<PartitionInfo> before, List<PartitionInfo> after, int victim) {
        assertThat(after).zipSatisfy(before, (now, old) -> {
            assertThat(now.getPartition()).isEqualTo(old.getPartition());
            boolean moved = old.getLeader() == victim || owner(now) != owner(old);
            assertThat(now.getLeaderEpoch()).isGreaterThanOrEqualTo(old.getLeaderEpoch() + (moved ? 1 : 0));
        });
    }
}
