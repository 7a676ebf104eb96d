package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.balance.PauseBalance;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.DataEvent;
import io.muster.testkit.sim.work.SimFeature;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One broker loses its link to the controller, and keeps working through a follower. */
@Tag("gate")
class RelaySimulationTest {
    private static final long SECOND = 1_000_000_000;
    private static final int PARTITIONS = 4;

    @ParameterizedTest
    @CsvSource({"1, false, true, true", "2, false, true, false", "3, false, false, true", "4, true, true, true"})
    void aLinkThatIsCutForAMinuteLapsesNoLease(long seed, boolean combined, boolean cutsUp, boolean cutsDown) {
        SimCluster cluster = form(seed, combined);
        int controller = controller(cluster).id();
        int victim = combined ? controller % 3 + 1 : 4;
        if (cutsUp) {
            cluster.world().network().cut(victim, controller);
        }
        if (cutsDown) {
            cluster.world().network().cut(controller, victim);
        }

        for (int round = 0; round < 10; round++) {
            long writes = writes(cluster);
            int target = round % 2 == 1 ? victim : combined ? controller : 5;
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var unused = controller(cluster)
                        .unit()
                        .submit(new MoveLeader(MovePartitionRequest.newBuilder()
                                .setResource("log")
                                .setPartition(partition)
                                .setTo(target)
                                .build()));
            }
            cluster.runFor(6 * SECOND);
            assertUnharmed(cluster);
            assertThat(path(cluster, victim)).isEqualTo(ConnectionPath.CONNECTION_INDIRECT);
            if (!combined) { // otherwise the application's replication needs that link too
                assertThat(broker(cluster, target).core().ownerships()).hasSize(PARTITIONS);
                assertThat(writes(cluster)).isGreaterThan(writes);
            }
        }

        cluster.world().network().healAll();
        cluster.runFor(11 * SECOND);
        assertThat(path(cluster, victim)).isEqualTo(ConnectionPath.CONNECTION_DIRECT);
        assertThat(controller(cluster).id()).isEqualTo(controller);
        assertUnharmed(cluster);
    }

    @Test
    void theSessionMovesWhenItsRelayDies() {
        SimCluster cluster = form(new ClusterShape(5, 5, 3, false, 500, 300_000));
        int controller = controller(cluster).id();
        cluster.world().network().cut(6, controller);
        cluster.runFor(5 * SECOND);
        for (int voter : cluster.voterIds()) {
            if (voter != controller) {
                cluster.kill(voter);
                cluster.runFor(5 * SECOND);
                assertThat(broker(cluster, 6).core().controller()).isNotEmpty();
                cluster.start(voter);
                cluster.runFor(4 * SECOND);
            }
        }
        assertUnharmed(cluster);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void leasesSurviveTheDeathOfTheController(long seed, boolean isSilent) {
        SimCluster cluster = form(new ClusterShape(seed, 3, 3, false, 500, 300_000));
        int controller = controller(cluster).id();
        if (isSilent) {
            cluster.nodeIds().forEach(id -> cluster.world().network().cut(controller, id));
        }
        cluster.kill(controller);
        cluster.runFor(5 * SECOND);
        assertUnharmed(cluster);
    }

    private static SimCluster form(long seed, boolean combined) {
        return form(new ClusterShape(seed, 3, 3, combined, 500, 300_000));
    }

    private static SimCluster form(ClusterShape shape) {
        SimCluster cluster = new SimCluster(shape, EnumSet.of(SimFeature.REPLICATED), PlantedBugs.NONE, null, null);
        cluster.runFor(8 * SECOND);
        var unused = controller(cluster)
                .unit()
                .submit(new CreateResource(CreateResourceRequest.newBuilder()
                        .setName("log")
                        .setPartitions(PARTITIONS)
                        .setReplicas(3)
                        .setStateKind(StateKind.STATE_DURABLE)
                        .setOwnership(OwnershipMode.LEASED)
                        .setFailures(
                                FailurePolicy.newBuilder().setReplicated(true).setMinReady(2))
                        .build()));
        var unusedPause = controller(cluster)
                .unit()
                .submit(new PauseBalance(
                        PauseBalanceRequest.newBuilder().setDurationMs(600_000).build()));
        cluster.runFor(10 * SECOND);
        assertThat(writes(cluster)).isPositive();
        return cluster;
    }

    private static void assertUnharmed(SimCluster cluster) {
        assertThat(cluster.invariants().image().brokers()).allMatch(Broker::isUnfenced);
        assertThat(cluster.liveBrokers())
                .as(() -> String.join("\n", cluster.trace()))
                .allMatch(id -> broker(cluster, id).lapses() == 0);
    }

    private static long writes(SimCluster cluster) {
        return cluster.data().events().getOrDefault(DataEvent.REPLICATED_WRITES, 0L);
    }

    private static ConnectionPath path(SimCluster cluster, int broker) {
        Map<Integer, ConnectionPath> paths = new HashMap<>();
        controller(cluster).unit().liveness().forEachPath(paths::put);
        return paths.getOrDefault(broker, ConnectionPath.CONNECTION_PATH_UNSPECIFIED);
    }

    private static SimVoter controller(SimCluster cluster) {
        return Objects.requireNonNull(cluster.controller());
    }

    private static SimBroker broker(SimCluster cluster, int id) {
        return Objects.requireNonNull(cluster.node(id).broker());
    }
}
