package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One fault at a time in a healthy cluster: what exactly is promised for it. */
@Tag("simulator-4")
class ScenarioSimulationTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1000 * MS;

    private static final long SESSION_MS = 3000;
    private static final List<Integer> BROKERS = List.of(4, 5, 6, 7);

    /** Three controllers of their own, four brokers, two replicas; runs until it is quiet. */
    private static SimCluster formed(long seed) {
        return form(seed).cluster();
    }

    record Formed(SimCluster cluster, Operator operator) {}

    static Formed form(long seed) {
        return form(seed, Set.of());
    }

    static Formed form(long seed, Set<SimFeature> features) {
        SimCluster cluster = new SimCluster(
                new ClusterShape(seed, 3, 4, false, 500, 300_000), features, PlantedBugs.NONE, null, null);
        Operator operator = new Operator(cluster, new SplittableRandom(seed));
        cluster.runFor(8 * SECOND);
        operator.resources().create("orders", 60, 2, false);
        cluster.runFor(20 * SECOND);
        assertThat(cluster.invariants().image().partitionCount()).isEqualTo(60);
        assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
        return new Formed(cluster, operator);
    }

    private static int busiest(MetadataImage image) {
        return BROKERS.stream()
                .max((a, b) ->
                        Integer.compare(image.work(a).leaders(), image.work(b).leaders()))
                .orElseThrow();
    }

    /** Lets time pass until every partition is led by another, step by step; milliseconds. */
    private static long msUntilLedWithout(SimCluster cluster, int victim) {
        long from = cluster.queue().nowNs();
        while (cluster.queue().nowNs() - from < 20 * SECOND) {
            cluster.runFor(5 * MS);
            MetadataImage image = cluster.invariants().image();
            if (image.work(victim).leaders() == 0 && image.sets().leaderlessCount() == 0) {
                break;
            }
        }
        return (cluster.queue().nowNs() - from) / MS;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 4, 5})
    void aKilledBrokerIsFencedWithinHalfASecondAndItsWorkIsLedWhenItsLeaseIsOver(long seed) {
        SimCluster cluster = formed(seed);
        int victim = busiest(cluster.invariants().image());
        cluster.kill(victim);
        assertOnlyTheLeaseIsAwaited(cluster, victim);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 4, 5})
    void aForgedProofFencesALivingBrokerAndItsWorkWaitsForItsLease(long seed) {
        SimCluster cluster = formed(seed);
        int victim = busiest(cluster.invariants().image());
        cluster.world().network().stopTransparentProxy(victim);
        assertOnlyTheLeaseIsAwaited(cluster, victim);
    }

    @Test
    void aKilledBrokersTokenFencedWorkIsLedWithinHalfASecond() {
        SimCluster cluster = formed(3);
        assertThat(mode(cluster)).isEqualTo(OwnershipMode.TOKEN_FENCED);
        int victim = busiest(cluster.invariants().image());
        cluster.kill(victim);
        assertThat(msUntilLedWithout(cluster, victim)).isLessThanOrEqualTo(500);
        assertThat(cluster.invariants().lastCause()).contains("PROOF_OF_DEATH");
    }

    /** The seed draws it. */
    private static OwnershipMode mode(SimCluster cluster) {
        return cluster.invariants().image().resource("orders").orElseThrow().ownership();
    }

    /** The last renewal was up to a heartbeat interval before the fault, and its promise lasts 2100 ms. */
    private static void assertOnlyTheLeaseIsAwaited(SimCluster cluster, int victim) {
        assertThat(mode(cluster)).isEqualTo(OwnershipMode.LEASED);
        cluster.runFor(500 * MS);
        assertThat(cluster.invariants().lastCause()).contains("PROOF_OF_DEATH");
        assertThat(500 + msUntilLedWithout(cluster, victim)).isBetween(1600L, 2150L);
        assertThat(cluster.invariants().lastCause()).contains("LEASE_OVER");
    }

    @Test
    void aBrokerWhoseProxyExitsKeepsItsWorkUntilTheSessionTimeout() {
        SimCluster cluster = formed(1);
        int victim = busiest(cluster.invariants().image());
        cluster.world().network().addProxy(victim);
        cluster.runFor(3 * SECOND);
        cluster.world().network().stopProxy(victim);
        assertThat(msUntilLedWithout(cluster, victim)).isGreaterThanOrEqualTo(SESSION_MS - 600);
        assertThat(cluster.invariants().lastCause()).contains("SESSION_TIMEOUT");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aSilentBrokersWorkIsLedSoonAfterTheSessionTimeoutAndNotBeforeItsLeaseIsOver(long seed) {
        SimCluster cluster = formed(seed);
        int victim = busiest(cluster.invariants().image());
        cluster.node(victim).machine().setDark(true);
        cluster.kill(victim);
        // Where pieces hold a few partitions, the last ones wait for the next heartbeats of the others.
        long piecesMs = cluster.shape().hasSmallPieces() ? 500 : 0;
        assertThat(msUntilLedWithout(cluster, victim)).isBetween(SESSION_MS - 600, SESSION_MS + 300 + piecesMs);
        assertThat(cluster.invariants().lastCause()).contains("SESSION_TIMEOUT");
    }

    private static SimBroker broker(SimCluster cluster, int id) {
        return Objects.requireNonNull(cluster.node(id).broker());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void loadAloneFencesNobodyAndEndsByItself(long seed) {
        Formed formed = form(seed);
        SimCluster cluster = formed.cluster();
        BROKERS.forEach(id -> broker(cluster, id).applyLate(15 * SECOND));
        for (int i = 0; i < 40; i++) {
            formed.operator().resources().create("more-" + i, 10, 2, false);
            cluster.runFor(SECOND);
            assertThat(cluster.invariants().image().brokers()).allMatch(Broker::isUnfenced);
        }
        BROKERS.forEach(id -> broker(cluster, id).applyLate(0));
        cluster.runFor(30 * SECOND);
        assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aBrokerThatAloneDoesNotApplyTheLogIsFenced(long seed) {
        Formed formed = form(seed);
        SimCluster cluster = formed.cluster();
        int victim = busiest(cluster.invariants().image());
        broker(cluster, victim).applyLate(600 * SECOND);
        formed.operator().resources().create("more", 10, 2, false);
        cluster.runFor(5 * SESSION_MS * MS);
        MetadataImage image = cluster.invariants().image();
        assertThat(image.broker(victim).orElseThrow().reason()).contains("has not applied the log");
        assertThat(image.work(victim).leaders()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aPausedBrokerWakesUpOwningNothing(long seed) {
        SimCluster cluster = formed(seed);
        int victim = busiest(cluster.invariants().image());
        SimNode node = cluster.node(victim);
        SimBroker broker = node.broker();
        SimProcess process = node.machine().process();
        assertThat(broker).isNotNull();
        assertThat(process).isNotNull();
        if (broker != null && process != null) {
            var owned = broker.core().ownerships();
            assertThat(owned).isNotEmpty().allMatch(o -> o.isValid());
            process.pause();
            cluster.runFor(10 * SECOND);
            assertThat(owned).noneMatch(o -> o.isValid());
            process.resume();
            assertThat(owned).noneMatch(o -> o.isValid());
            cluster.runFor(20 * SECOND);
            assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aStalledDecisionLoopFencesNobodyAndLetsNoLeaseLapse(long seed) {
        SimCluster cluster = formed(seed);
        SimVoter controller = cluster.controller();
        assertThat(controller).isNotNull();
        long before = cluster.invariants().image().nextOffset();
        if (controller != null) {
            controller.stall(true);
            cluster.runFor(10 * SECOND);
            controller.stall(false);
            cluster.runFor(10 * SECOND);
        }
        assertThat(cluster.invariants().image().nextOffset()).isEqualTo(before);
        assertThat(cluster.trace()).noneMatch(line -> line.contains("LAPSED"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void aLeaderWhoseDiskHangsHandsLeadershipOnBeforeALeaseLapses(long seed) {
        Formed formed = form(seed);
        SimCluster cluster = formed.cluster();
        int hung = cluster.quorum().leader();
        cluster.quorum().hangDisk(hung, true);
        formed.operator().resources().create("written", 1, 1, false);
        cluster.runFor(10 * SECOND);
        assertThat(cluster.quorum().leader()).isPositive().isNotEqualTo(hung);
        cluster.quorum().hangDisk(-1, false);
        cluster.runFor(10 * SECOND);
        assertThat(cluster.trace()).noneMatch(line -> line.contains("LAPSED"));
        assertThat(cluster.invariants().notConverged(cluster.liveBrokers())).isEmpty();
    }

    /** So that the test above cannot pass for another reason. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aLeaderThatDoesNotMonitorItsDiskStaysTheLeader(long seed) {
        Formed formed = form(seed);
        SimCluster cluster = formed.cluster();
        int hung = cluster.quorum().leader();
        cluster.quorum().hangDisk(hung, false);
        formed.operator().resources().create("written", 1, 1, false);
        cluster.runFor(10 * SECOND);
        assertThat(cluster.quorum().leader()).isEqualTo(hung);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aBrokerThatStopsInOrderLeavesNoPartitionUnledForLong(long seed) {
        SimCluster cluster = formed(seed);
        int victim = busiest(cluster.invariants().image());
        SimBroker broker = cluster.node(victim).broker();
        if (broker != null) {
            broker.stop();
        }
        long longest = 0;
        long since = cluster.queue().nowNs();
        boolean open = true;
        // It may run out of time to stop, and leaves with something that is still to be granted on.
        for (int i = 0; i < 8000 && (cluster.node(victim).runs() || open); i++) {
            cluster.runFor(MS);
            open = cluster.invariants().image().sets().leaderlessCount() > 0;
            since = open ? since : cluster.queue().nowNs();
            longest = Math.max(longest, cluster.queue().nowNs() - since);
        }
        assertThat(cluster.node(victim).hasLeft()).isTrue();
        MetadataImage image = cluster.invariants().image();
        assertThat(image.work(victim).leaders()).isZero();
        for (PartitionState state : partitions(image)) {
            assertThat(state.leader()).isNotIn(NONE, victim);
        }
        // The simulated application takes up to 1.5 s for some releases; the deadline of a hand-over bounds the rest.
        assertThat(longest / MS).isLessThanOrEqualTo(1000 + 2000 + 200);
    }

    private static List<PartitionState> partitions(MetadataImage image) {
        return java.util.stream.IntStream.range(0, image.tableSize())
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .toList();
    }
}
