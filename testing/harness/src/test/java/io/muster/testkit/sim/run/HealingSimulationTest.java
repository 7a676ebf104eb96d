package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.OracleSimulationTest.declarations;
import static io.muster.testkit.sim.run.OracleSimulationTest.heartbeats;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.core.base.LocalData;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Owners;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.RecentFailures.Stall;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Incident;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.SimulationResult;
import io.muster.testkit.sim.rounds.Survivors;
import io.muster.testkit.sim.work.CallFaults;
import io.muster.testkit.sim.work.DataEvent;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cluster heals after every incident, and the healing oracle finds the planted bugs that keep it from healing. */
@Tag("simulator-4")
class HealingSimulationTest {
    private static final Set<SimFeature> STORE =
            Set.of(SimFeature.DURABLE, SimFeature.REPLICATED, SimFeature.DATA_IDS, SimFeature.STORED_PARTITIONS);

    @ParameterizedTest
    @EnumSource
    void theClusterHealsWithoutAnOperator(Incident incident) {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(run(seed, incident, PlantedBugs.NONE).checks()).containsKey(23);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST_BROKERS", "EMPTY_DISKS"})
    void aHoldDelaysFencing(Incident incident) {
        assertCaught("not served", incident, MutantSimulationTest.deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> decision = command.decide(image, context);
                return command instanceof FenceBroker && context.hold().isActive()
                        ? new Decision<>(decision.cause(), List.of(), decision.reply())
                        : decision;
            }
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"HUNG_LEAD", "HUNG_RELEASE"})
    void aCallHasNoDeadline(Incident incident) {
        assertCaught(
                "not served",
                incident,
                heartbeats(heartbeat -> heartbeat.clearFailedLeads().clearBecameUnready()));
    }

    /** The next owner waits for a guarded action until a fence, so an operator must be told. */
    @Test
    void aHungActionIsNotReported() {
        assertCaught("health does not name the broker to fence", Incident.HUNG_GUARDED_ACTION, heartbeats(heartbeat -> {
            if (heartbeat.hasStatus()) {
                heartbeat.getStatusBuilder().getReplicasBuilderList().stream()
                        .filter(update -> update.getState() == ReplicaStatus.State.RELEASING)
                        .forEach(update -> update.setError("planted"));
            }
        }));
    }

    /** 40 s for each incident, 30 s for {@code lead}, and twice the 300 s of {@code prepare}. */
    @Test
    void twoHungCallsHaveNoDeadline() {
        OracleSimulationTest.assertCaught(
                "23: not served for 710 s",
                (seed, bugs) -> run(seed, List.of(Incident.HUNG_LEAD, Incident.HUNG_PREPARE), bugs),
                heartbeats(heartbeat -> heartbeat.clearFailedLeads().clearBecameUnready()));
    }

    /** A heavy partition goes from broker to broker while its database is down. */
    @Test
    void retriesOfStatelessWorkCopyNoData() {
        ScenarioSimulationTest.Formed formed = ScenarioSimulationTest.form(1);
        SimCluster cluster = formed.cluster();
        formed.operator()
                .resources()
                .create(new SimSetup.Work("data", 24, 2, StateKind.STATE_DURABLE, OwnershipMode.LEASED));
        formed.operator()
                .resources()
                .create(new SimSetup.Work("jobs", 8, 1, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(40 * GroundTruth.SECOND);
        Long copies = cluster.data().events().get(DataEvent.COPIES);

        cluster.calls().failLead((broker, partition) -> partition.resource().equals("jobs"), () -> {});
        for (int id : cluster.liveBrokers()) {
            Objects.requireNonNull(cluster.node(id).broker()).core().ownerships().stream()
                    .filter(ownership -> ownership.partition().resource().equals("jobs")
                            && (ownership.partition().resourceId()
                                                    + ownership.partition().number())
                                            % 8
                                    == 0)
                    .forEach(ownership -> ownership.giveUp("the database is down"));
        }
        cluster.runFor(20 * GroundTruth.SECOND);

        assertThat(cluster.recentFailures().leads()).hasSize(1);
        assertThat(cluster.data().events().get(DataEvent.COPIES)).isEqualTo(copies);
    }

    /** The hung broker gets all partitions whenever the other one dies. It must neither keep them nor prevent the parking. */
    @Test
    void aDeadlyPartitionIsParkedBesideAHungBroker() {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 2, false, 500, 10_000), PlantedBugs.NONE);
        cluster.runFor(8 * GroundTruth.SECOND);
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("jobs", 8, 2, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(20 * GroundTruth.SECOND);

        cluster.calls().block(4, CallFaults.Blocked.PREPARE, () -> {});
        cluster.calls()
                .crashInLead(
                        SimData.name(cluster.invariants().image().partitionAt(0)),
                        id -> cluster.queue().after(3 * GroundTruth.SECOND, () -> cluster.start(id)));
        List.of(4, 5).forEach(cluster::kill);
        List.of(4, 5).forEach(cluster::start);
        cluster.runFor(150 * GroundTruth.SECOND);

        assertThat(cluster.invariants().image().isParked(0)).isTrue();
        assertThat(cluster.invariants().image().work(5).leaders()).isEqualTo(7);
    }

    /** A replica that is down counts towards a raised minimum, so writes wait for its replacement. */
    @Test
    void aMinimumAboveTheLiveReplicasIsNoOutage() {
        ScenarioSimulationTest.Formed formed = ScenarioSimulationTest.form(1, STORE);
        SimCluster cluster = formed.cluster();
        formed.operator()
                .resources()
                .create(new SimSetup.Work(
                        "log",
                        4,
                        3,
                        StateKind.STATE_DURABLE,
                        OwnershipMode.LEASED,
                        FailurePolicy.newBuilder()
                                .setReplicated(true)
                                .setMinReady(2)
                                .setReplacementDelayMs(60_000)
                                .build()));
        cluster.runFor(20 * GroundTruth.SECOND);
        Resource log = cluster.invariants().image().resource("log").orElseThrow();
        HealingOracle oracle =
                new HealingOracle(cluster, List.of(Incident.LOST_BROKERS, Incident.RAISED_MINIMUM), 60_000);

        cluster.kill(4);
        cluster.runFor(GroundTruth.SECOND);
        formed.operator().resources().setReplicas(log, 3, true);
        cluster.runFor(GroundTruth.SECOND);
        assertThat(new Survivors(cluster).partitions()).anyMatch(PartitionState::isBelowMinReady);

        oracle.awaitHealing();

        assertThat(new Survivors(cluster).partitions()).noneMatch(PartitionState::isBelowMinReady);
    }

    @Test
    void aReplicaCountsTowardsARaisedMinimumBeforeItHasCaughtUp() {
        assertCaught("not served", Incident.RAISED_MINIMUM, MutantSimulationTest.deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> decision = command.decide(image, context);
                return new Decision<>(
                        decision.cause(),
                        decision.records().stream()
                                .map(HealingSimulationTest::countedAtOnce)
                                .toList(),
                        decision.reply());
            }
        }));
    }

    /** Replicas that raise the replica count are not marked as being added. */
    private static Record countedAtOnce(Record record) {
        PartitionChangesRecord changes = record.getPartitionChanges();
        if (!record.hasPartitionChanges()
                || changes.getRemovingMasksList().stream().anyMatch(mask -> mask != 0)) {
            return record;
        }
        return record.toBuilder()
                .setPartitionChanges(changes.toBuilder()
                        .clearAddingMasks()
                        .addAllAddingMasks(Collections.nCopies(changes.getAddingMasksCount(), 0)))
                .build();
    }

    @Test
    void failingWorkHasNoBackoff() {
        assertCaught(
                "too many log entries", Incident.BROKEN_REPLICAS, recentFailures((image, real) -> RecentFailures.NONE));
    }

    @Test
    void retriesOfAnAvoidedBrokerAreNoCircle() {
        assertThat(restartWithFailingPrepare(PlantedBugs.NONE).work(4).leaders())
                .isZero();
    }

    @Test
    void aFailingTargetIsAvoidedOnlyUntilItsMovesAreCancelled() {
        PlantedBugs bug = recentFailures((image, real) -> new RecentFailures(
                real.version(),
                real.stalls(),
                image.sets().notReadyCount() == 0 ? Map.of() : real.trust(),
                real.leads(),
                Map.of(),
                real.busy(),
                real.awaitingOwner(),
                Map.of()));

        assertThatThrownBy(() -> restartWithFailingPrepare(bug))
                .hasMessageStartingWith("invariant 9")
                .hasMessageContaining("balanced back");
    }

    /** Returns the image after twenty minutes in which broker 4 could prepare nothing. */
    private static MetadataImage restartWithFailingPrepare(PlantedBugs bugs) {
        SimCluster cluster = new SimCluster(new ClusterShape(1, 3, 3, false, 500, 10_000), bugs);
        cluster.runFor(8 * GroundTruth.SECOND);
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("jobs", 12, 1, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(15 * GroundTruth.SECOND);
        cluster.kill(4);
        cluster.runFor(5 * GroundTruth.SECOND);
        cluster.calls().failPrepare(4, () -> {});
        cluster.start(4);
        cluster.runFor(1200 * GroundTruth.SECOND);
        return cluster.invariants().image();
    }

    @Test
    void aStalledMoveIsNotRedirected() {
        assertCaught("not repaired", Incident.BAD_NEW_BROKER, ignores(Stall.REDIRECT));
    }

    @Test
    void aReplacementIsNotCancelled() {
        assertCaught("broker . is ready again", Incident.LATE_RETURN, ignores(Stall.CANCEL));
    }

    @Test
    void aFencedTargetLosesItsMoves() {
        assertCaught("a short pause", Incident.PAUSE_DURING_COPY, stalls((image, stalls) -> {
            for (Broker broker : image.brokers()) {
                if (broker.isFenced()) {
                    image.work(broker.id())
                            .replicaSlots()
                            .forEach(slot -> stalls.put(new ReplicaId(slot, broker.id()), Stall.REDIRECT));
                }
            }
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"FULL_DISK", "LAGGING_FOLLOWER"})
    void aReplicaOnARunningBrokerIsNotReplaced(Incident incident) {
        assertCaught("not repaired", incident, ignores(Stall.REPLACE));
    }

    @Test
    void aLeaderWithABrokenLinkStays() {
        assertCaught("not served", Incident.BROKEN_REPLICATION_LINK, heartbeats(Heartbeat.Builder::clearFailedLeads));
    }

    @Test
    void anUncleanStopCountsAsALostDisk() {
        assertCaught(
                "not served",
                Incident.POWER_CUT,
                declarations(data -> new LocalData(data.id().replace('-', '.'), data.stored())));
    }

    @Test
    void healthyReplicasAreCopied() {
        ScenarioSimulationTest.Formed formed = ScenarioSimulationTest.form(1);
        SimCluster cluster = formed.cluster();
        formed.operator()
                .resources()
                .create(new SimSetup.Work("data", 24, 2, StateKind.STATE_DURABLE, OwnershipMode.LEASED));
        cluster.runFor(10 * GroundTruth.SECOND);
        HealingOracle oracle = new HealingOracle(cluster, List.of(Incident.POWER_CUT), 0);

        var unused = Objects.requireNonNull(cluster.controller())
                .unit()
                .submit(new StartOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DRAIN)
                        .addBrokers(4)
                        .build()));

        assertThatThrownBy(oracle::awaitHealing).hasMessageStartingWith("invariant 23: too many copies");
    }

    private static void assertCaught(String message, Incident incident, PlantedBugs bug) {
        OracleSimulationTest.assertCaught("23: " + message, (seed, bugs) -> run(seed, incident, bugs), bug);
    }

    private static SimulationResult run(long seed, Incident incident, PlantedBugs bugs) {
        return run(seed, List.of(incident), bugs);
    }

    private static SimulationResult run(long seed, List<Incident> incidents, PlantedBugs bugs) {
        Mix mix = Mix.of(STORE, Set.of(), Set.of()).endingWith(incidents);
        return new Simulation(
                        new SimPlan(new ClusterShape(seed, 3, 5, false, 500, 10_000), mix, 5000, 2000),
                        bugs,
                        null,
                        null)
                .run(0);
    }

    private static PlantedBugs ignores(Stall ignored) {
        return stalls((image, stalls) -> stalls.values().removeIf(ignored::equals));
    }

    private static PlantedBugs stalls(BiConsumer<MetadataImage, Map<ReplicaId, Stall>> edit) {
        return recentFailures((image, real) -> {
            Map<ReplicaId, Stall> stalls = new LinkedHashMap<>(real.stalls());
            edit.accept(image, stalls);
            return new RecentFailures(
                    real.version(),
                    stalls,
                    real.trust(),
                    real.leads(),
                    real.triedTargets(),
                    real.busy(),
                    real.awaitingOwner(),
                    Map.of());
        });
    }

    private static PlantedBugs recentFailures(BiFunction<MetadataImage, RecentFailures, RecentFailures> edit) {
        return MutantSimulationTest.deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Evidence edited = new Edited(
                        context.evidence(), edit.apply(image, context.evidence().recentFailures()));
                return command.decide(image, context.withReports(edited, context.copies()));
            }
        });
    }

    private record Edited(Evidence real, RecentFailures recentFailures) implements Evidence {
        @Override
        public boolean isResponding(int broker) {
            return real.isResponding(broker);
        }

        @Override
        public boolean confirmsCopy(PartitionState partition, int broker) {
            return real.confirmsCopy(partition, broker);
        }

        @Override
        public Owners owners() {
            return real.owners();
        }
    }
}
