package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Partition;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.RolloutStatus.State;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.nemesis.DeployGates;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.Survivors;
import io.muster.testkit.sim.work.CallFaults.WorkFailure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout that waits for nothing but each node's gate. Every node is a voter, so it also restarts the controller. */
@Tag("simulator-4")
class RolloutGateSimulationTest {
    private static final long SECOND = 1_000_000_000;
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    enum Fault {
        PREPARE,
        LEAD,
        GIVE_UP,
        JOB
    }

    private final Set<Integer> broken = new HashSet<>();

    @SuppressWarnings("NullAway.Init") // each test starts its own
    private SimCluster cluster;

    private void start(PlantedBugs bugs, int partitions, int replicas) {
        cluster = new SimCluster(new ClusterShape(1, 3, 3, true, 500, 300_000), Set.of(), bugs, null, null);
        cluster.runFor(8 * SECOND);
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("work", partitions, replicas, StateKind.STATE_NONE, OwnershipMode.LEASED));
        new TruthOracle(cluster).start();
        cluster.runFor(15 * SECOND);
    }

    private void start(int partitions, int replicas) {
        start(PlantedBugs.NONE, partitions, replicas);
    }

    /** Returns the repair. */
    private Runnable inject(Fault fault, BiPredicate<Integer, Partition> where) {
        return switch (fault) {
            case PREPARE -> cluster.calls().failPrepare(where, () -> {});
            case LEAD -> cluster.calls().failLead(where, () -> {});
            case GIVE_UP -> cluster.calls().failWork(where, WorkFailure.GIVES_UP);
            case JOB -> cluster.calls().failWork(where, WorkFailure.JOB_THROWS);
        };
    }

    private boolean within(int seconds, BooleanSupplier condition) {
        for (int step = 0; step < 10 * seconds && !condition.getAsBoolean(); step++) {
            cluster.runFor(SECOND / 10);
        }
        return condition.getAsBoolean();
    }

    private boolean passesWithin(int seconds, int id) {
        return within(seconds, () -> DeployGates.passesGate(cluster.node(id)));
    }

    private RolloutStatus gate(int id) {
        return Objects.requireNonNull(cluster.node(id).broker()).core().rollout();
    }

    private void restart(int id, IntConsumer install) {
        Objects.requireNonNull(cluster.node(id).broker()).stop(10 * SECOND, 10 * SECOND);
        cluster.runFor(3 * SECOND);
        cluster.kill(id);
        install.accept(id);
        cluster.start(id);
    }

    /** Returns how many nodes were restarted and have passed. */
    private int rollOut(IntConsumer install) {
        for (int id : BROKERS) {
            restart(id, install);
            if (!passesWithin(90, id)) {
                return id - 1;
            }
        }
        return BROKERS.size();
    }

    @ParameterizedTest
    @CsvSource({"PREPARE,1", "PREPARE,2", "LEAD,1", "LEAD,2", "GIVE_UP,1", "GIVE_UP,2", "JOB,1", "JOB,2"})
    void aBrokenVersionStopsAtTheFirstNodeUntilItIsRolledBack(Fault fault, int replicas) {
        start(12, replicas);
        inject(fault, (id, partition) -> broken.contains(id));

        assertThat(rollOut(broken::add)).isZero();
        assertThat(gate(1).getProblem()).contains("work/", "has failed", "muster brokers cordon 1");
        assertThat(DeployGates.canStop(cluster, 2)).isFalse();
        assertThat(within(20, () -> DeployGates.canStop(cluster, 1))).isTrue();

        restart(1, id -> {});
        assertThat(passesWithin(40, 1))
                .as("its predecessor's failures excuse nothing")
                .isFalse();

        assertThat(rollOut(broken::remove)).isEqualTo(3);
    }

    @Test
    void aHealthyVersionPassesAfterTheWindowAndForGood() {
        start(12, 2);
        restart(1, id -> {});

        assertThat(passesWithin(10, 1)).isFalse();
        assertThat(DeployGates.canStop(cluster, 2)).as("nothing has failed").isTrue();
        assertThat(passesWithin(10, 1)).isTrue();

        Objects.requireNonNull(cluster.node(1).broker()).failJobs();
        assertThat(within(30, () -> gate(1).getState() != State.PASSED)).isFalse();
    }

    @Test
    void truthFindsAWarningThatOutlastsASuccessfulRun() {
        repairJobs(PlantedBugs.NONE);

        PlantedBugs staysFailing =
                OracleSimulationTest.heartbeats(heartbeat -> heartbeat.getStatusBuilder().getJobsBuilderList().stream()
                        .filter(job -> job.getState().getLastSuccessMs() > 0)
                        .forEach(job -> job.getStateBuilder().setFailing(true)));
        assertThatThrownBy(() -> repairJobs(staysFailing))
                .hasMessageContaining("health warns of a job that has succeeded");
    }

    private void repairJobs(PlantedBugs bugs) {
        start(bugs, 3, 2);
        Runnable repair = inject(Fault.JOB, (id, partition) -> true);
        restartAll();
        cluster.runFor(20 * SECOND);
        repair.run();
        cluster.runFor(10 * SECOND);
    }

    /** With one partition or three, some node has no other work to pass with. */
    @ParameterizedTest
    @CsvSource({"LEAD,1", "LEAD,3", "LEAD,12", "GIVE_UP,1", "GIVE_UP,3", "GIVE_UP,12", "JOB,1", "JOB,3", "JOB,12"})
    void aPartitionThatFailedBeforeStopsNoRollout(Fault fault, int partitions) {
        start(partitions, 2);
        inject(fault, (id, partition) -> partition.number() == 0);
        restartAll();
        cluster.runFor(30 * SECOND);

        assertThat(rollOut(id -> {})).isEqualTo(3);
        assertThat(rollOut(id -> {})).isEqualTo(3);
    }

    /** With 150 partitions, the brokers report only a sample. */
    @ParameterizedTest
    @CsvSource({"1,1", "1,2", "3,2", "150,2"})
    void aLeadThatWaitedBeforeStopsNoRollout(int partitions, int replicas) {
        start(partitions, replicas);
        cluster.calls().delayLead((id, partition) -> true);
        restartAll();
        cluster.runFor(30 * SECOND);

        assertThat(rollOut(id -> {})).isEqualTo(3);
        assertThat(rollOut(id -> {})).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLeadThatOnlyTheNewVersionDelaysStopsTheRollout(int replicas) {
        start(12, replicas);
        cluster.calls().delayLead((id, partition) -> broken.contains(id));

        assertThat(rollOut(broken::add)).isZero();
        assertThat(gate(1).getProblem()).contains("is pending", "RetryLater");
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAD", "GIVE_UP"})
    void aBrokenVersionTakesOneHealthyPartitionInAMinute(Fault fault) {
        start(4, 2);
        inject(fault, (id, partition) -> broken.contains(id));
        restart(1, broken::add);
        assertThat(within(20, () -> gate(1).getState() == State.FAILED)).isTrue();
        List<Long> retriesNs = new ArrayList<>();
        cluster.invariants()
                .observe(applied -> applied.delta().partitions().stream()
                        .filter(change -> Objects.requireNonNull(change.after()).leader() == 1
                                && Objects.requireNonNull(change.before()).leader() != 1)
                        .forEach(change -> retriesNs.add(cluster.queue().nowNs())));

        cluster.runFor(170 * SECOND);

        assertThat(gate(1).getState()).isEqualTo(State.FAILED_AGAIN);
        assertThat(retriesNs).hasSize(2);
        assertThat(retriesNs.get(1) - retriesNs.get(0))
                .as("balancing avoids the broker for a minute after its first failure")
                .isGreaterThan(45 * SECOND);
    }

    /** Only the controller's own process has seen the job fail. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFailuresOfTheControllersBrokerOutlastItsRestart(boolean areCarried) {
        start(
                new PlantedBugs() {
                    @Override
                    public SessionDown down(SessionDown honest) {
                        return areCarried || !honest.hasRenewal()
                                ? honest
                                : honest.toBuilder()
                                        .setRenewal(
                                                honest.getRenewal().toBuilder().clearControllerFailures())
                                        .build();
                    }
                },
                3,
                2);
        int controller = cluster.quorum().leader();
        Objects.requireNonNull(cluster.node(controller).broker()).failJobs();
        inject(Fault.JOB, (id, partition) -> id == controller);
        cluster.runFor(5 * SECOND);

        restart(controller, id -> {});

        assertThat(passesWithin(40, controller)).isEqualTo(areCarried);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAD", "GIVE_UP", "JOB"})
    void aPoisonPartitionDoesNotHideABrokenVersion(Fault fault) {
        start(12, 2);
        inject(fault, (id, partition) -> partition.number() == 0 || broken.contains(id));
        restartAll();
        cluster.runFor(90 * SECOND);

        assertThat(rollOut(broken::add)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"PREPARE,12,2", "LEAD,12,2", "LEAD,3,1", "GIVE_UP,12,2", "GIVE_UP,3,1", "JOB,12,2", "JOB,3,1"})
    void anOutageHoldsTheRolloutUntilItEnds(Fault fault, int partitions, int replicas) {
        start(partitions, replicas);
        inject(fault, (id, partition) -> !broken.isEmpty());
        restart(1, broken::add);

        assertThat(passesWithin(30, 1)).isFalse();
        broken.clear();
        assertThat(within(150, () -> gate(1).getState() == State.PASSED || gate(1).getState() == State.FAILED_AGAIN))
                .isTrue();
        assertThat(gate(1).getState()).isEqualTo(State.PASSED);
    }

    private void restartAll() {
        BROKERS.forEach(cluster::kill);
        BROKERS.forEach(cluster::start);
    }

    @ParameterizedTest
    @EnumSource
    void aColdStartIsOpenThroughAnOutage(Fault fault) {
        start(12, 2);
        Runnable repair = inject(fault, (id, partition) -> true);
        restartAll();
        BooleanSupplier areAllOpen = () -> BROKERS.stream().allMatch(id -> DeployGates.passesGate(cluster.node(id)));

        assertThat(within(8, areAllOpen)).isTrue();
        assertThat(within(30, () -> !areAllOpen.getAsBoolean())).isFalse();
        repair.run();
        assertThat(within(150, () -> !areAllOpen.getAsBoolean())).isFalse();
    }

    private int leader() {
        return new Survivors(cluster).partitions().get(0).leader();
    }

    /** Restarts the two standbys of a singleton, and kills its owner. */
    private void failOverToRestartedStandby(IntConsumer install) {
        int owner = leader();
        for (int id : BROKERS) {
            if (id != owner) {
                restart(id, install);
                assertThat(passesWithin(20, id)).isTrue();
                assertThat(gate(id).getState()).isEqualTo(State.PROVISIONAL);
            }
        }
        cluster.kill(owner);
        assertThat(within(10, () -> BROKERS.contains(leader()) && leader() != owner))
                .isTrue();
    }

    @Test
    void workDoesNotCloseAProvisionalGate() {
        start(1, 3);
        failOverToRestartedStandby(id -> {});
        int successor = leader();

        assertThat(within(15, () -> gate(successor).getState() != State.PROVISIONAL))
                .isTrue();
        assertThat(gate(successor).getState()).isEqualTo(State.PASSED);
    }

    @Test
    void aFailureLongAfterTheDeployClosesNoGate() {
        start(1, 3);
        assertThat(rollOut(id -> {})).isEqualTo(3);
        cluster.runFor(301 * SECOND);
        inject(Fault.LEAD, (id, partition) -> true);

        restart(leader(), id -> {});

        assertThat(within(
                        90,
                        () -> BROKERS.stream()
                                        .filter(id -> gate(id).getState() == State.PASSED)
                                        .count()
                                < 2))
                .isFalse();
    }

    @Test
    void aFailureClosesAProvisionalGate() {
        start(1, 3);
        inject(Fault.JOB, (id, partition) -> broken.contains(id));
        failOverToRestartedStandby(broken::add);
        int successor = leader();

        assertThat(within(5, () -> gate(successor).getState() == State.FAILED)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"PASSED,without evidence", "FAILED,without a failure"})
    void theOracleRejectsAnInventedState(State invented, String message) {
        PlantedBugs bugs = new PlantedBugs() {
            @Override
            public SessionUp up(SessionUp honest) {
                if (!honest.getHeartbeat().getStatus().hasVitals()) {
                    return honest;
                }
                SessionUp.Builder planted = honest.toBuilder();
                planted.getHeartbeatBuilder()
                        .getStatusBuilder()
                        .getVitalsBuilder()
                        .getRolloutBuilder()
                        .setState(invented);
                return planted.build();
            }
        };

        assertThatThrownBy(() -> start(bugs, 12, 2))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining(message);
    }
}
