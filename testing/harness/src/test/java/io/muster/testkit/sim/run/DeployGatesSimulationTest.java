package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Evidence;
import io.muster.controller.loop.DecisionMaker;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.nemesis.DeployGates;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.Survivors;
import io.muster.testkit.sim.work.SimFeature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gates of a deploy stop a broken version, and no good one. */
@Tag("gate")
class DeployGatesSimulationTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    private final Set<Integer> broken = new HashSet<>();
    private final List<Integer> deployed = new ArrayList<>();

    private SimCluster cluster(PlantedBugs bugs, int partitions, int replicas, SimFeature... features) {
        SimCluster cluster =
                new SimCluster(new ClusterShape(1, 3, 3, true, 500, 300_000), Set.of(features), bugs, null, null);
        cluster.invariants().observe(applied -> HandledWork.check(applied, cluster.invariants()));
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("work", partitions, replicas, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(5 * SECOND);
        cluster.calls().failLead((broker, partition) -> broken.contains(broker), () -> {});
        return cluster;
    }

    private static boolean within(int seconds, SimCluster cluster, BooleanSupplier condition) {
        for (int step = 0; step < 10 * seconds && !condition.getAsBoolean(); step++) {
            cluster.runFor(SECOND / 10);
        }
        return condition.getAsBoolean();
    }

    private static void restart(SimCluster cluster, int id, Runnable meanwhile) {
        Objects.requireNonNull(cluster.node(id).broker()).stop();
        cluster.runFor(3 * SECOND);
        cluster.kill(id);
        meanwhile.run();
        cluster.start(id);
        assertThat(within(30, cluster, () -> DeployGates.isReady(cluster.node(id))))
                .isTrue();
    }

    /** Stops each broker as soon as {@code can-stop} agrees, 10 s after the last one was ready. */
    private void deployBroken(SimCluster cluster) {
        for (int id : BROKERS) {
            if (!within(120, cluster, () -> DeployGates.canStop(cluster, id))) {
                return;
            }
            deployed.add(id);
            restart(cluster, id, () -> broken.add(id));
            cluster.runFor(10 * SECOND);
        }
    }

    private static boolean isServed(SimCluster cluster) {
        Survivors survivors = new Survivors(cluster);
        return survivors.partitions().stream().allMatch(survivors::isServed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBrokenVersionStopsAtTheFirstBrokerAndIsRolledBack(int replicas) {
        SimCluster cluster = cluster(PlantedBugs.NONE, 12, replicas);
        new TruthOracle(cluster).start();

        deployBroken(cluster);

        assertThat(deployed).containsExactly(1);
        assertThat(BROKERS)
                .filteredOn(id -> DeployGates.isReady(cluster.node(id)))
                .containsExactly(2, 3);
        assertThat(within(10, cluster, () -> isServed(cluster) && DeployGates.canStop(cluster, 1)))
                .isTrue();

        restart(cluster, 1, broken::clear);
        assertThat(within(20, cluster, () -> DeployGates.canStop(cluster, 2))).isTrue();
    }

    @Test
    void theEvidenceOutlastsTheController() {
        SimCluster cluster = cluster(PlantedBugs.NONE, 12, 2);
        restart(cluster, 1, () -> broken.add(1));
        assertThat(within(15, cluster, () -> !DeployGates.isReady(cluster.node(1))))
                .isTrue();

        int controller = cluster.quorum().leader();
        int victim = controller == 1 ? 2 : controller;
        cluster.kill(victim);
        cluster.start(victim);
        cluster.runFor(20 * SECOND);

        assertThat(within(120, cluster, () -> DeployGates.canStop(cluster, victim)))
                .isFalse();
    }

    @Test
    void withoutThatEvidenceTheBrokenVersionReplacesEveryBroker() {
        deployBroken(cluster(
                new PlantedBugs() {
                    @Override
                    public Evidence evidence(Evidence real) {
                        return Evidence.assuming(real.recentFailures());
                    }
                },
                12,
                1));

        assertThat(deployed).isEqualTo(BROKERS);
    }

    /** Broker 1 has never served when the outage begins. It may end at any point between the attempts of two brokers. */
    @ParameterizedTest
    @CsvSource({"12,1,3", "12,1,5", "12,1,9", "12,2,4", "12,2,6", "12,2,8", "12,2,40", "3,1,6", "3,2,6", "3,3,30"})
    void anOutageMakesNoNodeUnreadyAndBlocksNoDeployForLong(int partitions, int replicas, int seconds) {
        SimCluster cluster = cluster(PlantedBugs.NONE, partitions, replicas);
        BooleanSupplier isAnyUnready = () -> !BROKERS.stream().allMatch(id -> DeployGates.isReady(cluster.node(id)));
        restart(cluster, 1, () -> broken.addAll(BROKERS));

        assertThat(within(seconds, cluster, isAnyUnready)).isFalse();
        broken.clear();
        assertThat(within(75, cluster, isAnyUnready)).isFalse();

        assertThat(isServed(cluster)).isTrue();
        assertThat(within(10, cluster, () -> DeployGates.canStop(cluster, 2))).isTrue();
    }

    /** Balance has no reason to move the only partition, so the retry must. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void oneFailedLeadOfASingletonBlocksNoDeployForLong(int replicas) {
        SimCluster cluster = cluster(PlantedBugs.NONE, 1, replicas);
        int first = new Survivors(cluster).partitions().get(0).leader();
        broken.addAll(BROKERS);
        restart(cluster, first, () -> {});
        cluster.runFor(12 * SECOND);
        broken.clear();
        cluster.runFor(90 * SECOND);

        assertThat(within(10, cluster, () -> BROKERS.stream().allMatch(id -> DeployGates.canStop(cluster, id))))
                .isTrue();
        assertThat(isServed(cluster)).isTrue();
    }

    @Test
    void aPoisonPartitionMakesNoNodeUnready() {
        SimCluster cluster = cluster(PlantedBugs.NONE, 3, 2);
        cluster.calls().failLead((broker, partition) -> partition.number() == 0, () -> {});
        BROKERS.forEach(id -> restart(cluster, id, () -> {}));

        assertThat(within(300, cluster, () -> !BROKERS.stream().allMatch(id -> DeployGates.isReady(cluster.node(id)))))
                .isFalse();
    }

    @Test
    void theCheckOfWorkloadsRejectsAnAllocatorThatIgnoresThem() {
        assertThat(cluster(PlantedBugs.NONE, 12, 2, SimFeature.HANDLED_RESOURCES)
                        .invariants()
                        .image()
                        .work(3)
                        .replicas())
                .isZero();

        PlantedBugs bugs = new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return DecisionBugs.IGNORES_WORKLOADS;
            }
        };
        assertThatThrownBy(() -> cluster(bugs, 12, 2, SimFeature.HANDLED_RESOURCES))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("work that it cannot run");
    }
}
