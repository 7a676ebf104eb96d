package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.PauseBalance;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.log.v1.Cause;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.quorum.admission.Verdict;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.work.CallFaults;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.world.CpuBudget;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the simulator found once stays found: one test for each bug. */
@Tag("gate")
class SimulatorFindingsTest {
    private static final long MS = 1_000_000;
    private static final long SETTLE_NS = 20_000_000_000L;

    @Test
    void aMoveThatIsRequestedTwiceIsAcknowledgedAtAnOffsetOnlyOnce() {
        SimCluster cluster = ScenarioSimulationTest.form(1).cluster();
        submit(
                cluster,
                new PauseBalance(
                        PauseBalanceRequest.newBuilder().setDurationMs(600_000).build()),
                "pause");
        PartitionState partition = cluster.invariants().image().partitionAt(0);
        int standby = partition.replica(partition.replica(0) == partition.leader() ? 1 : 0);
        var move = new MoveLeader(MovePartitionRequest.newBuilder()
                .setResource("orders")
                .setTo(standby)
                .build());

        assertThat(submit(cluster, move, "first").getOffset()).isPositive();
        assertThat(cluster.invariants().image().partitionAt(0).leader()).isEqualTo(standby);
        assertThat(submit(cluster, move, "second").getOffset()).isEqualTo(-1);
    }

    /** The retry of a fence can commit in a later round, and the simulator's own operator must still remove it. */
    @Test
    void aFenceByHandIsTakenBackWhicheverRoundItLandsIn() {
        ScenarioSimulationTest.Formed formed = ScenarioSimulationTest.form(1);
        SimCluster cluster = formed.cluster();
        formed.operator().fence(4);
        formed.operator().stop();
        cluster.runFor(SETTLE_NS);
        submit(
                cluster,
                new SetFence(SetBrokerFenceRequest.newBuilder()
                        .setId(4)
                        .setFenced(true)
                        .setReason("retry")
                        .build()),
                "late");
        assertThat(cluster.invariants().image().broker(4).orElseThrow().isFenced())
                .isTrue();

        formed.operator().stop();
        cluster.runFor(SETTLE_NS);

        assertThat(cluster.invariants().image().broker(4).orElseThrow().isFenced())
                .isFalse();
    }

    /** An election does not wait for such a replica, so the oracle would miss the writes on it. */
    @Test
    void aBrokerWithoutTheCodeCopiesNoData() {
        SimCluster cluster = new SimCluster(
                new ClusterShape(1, 5, 2, false, 500, 300_000),
                Set.of(SimFeature.HANDLED_RESOURCES),
                PlantedBugs.NONE,
                null,
                null);
        cluster.runFor(SETTLE_NS);
        new Operator(cluster, new SplittableRandom(1))
                .resources()
                .create(new SimSetup.Work("store", 1, 2, StateKind.STATE_DURABLE, OwnershipMode.LEASED));
        cluster.runFor(SETTLE_NS);

        PartitionState partition = cluster.invariants().image().partitionAt(0);
        assertThat(partition.replicaList()).containsExactly(6, 7);
        assertThat(cluster.data().completeCopies(partition)).containsExactly(6);
    }

    /** Its records of the other voters are foreign too. With this cluster's log id, they would refuse a healthy voter. */
    @Test
    void aForeignLogInPlaceOfAReplacedDirectoryHasAForeignLogId() {
        SimCluster cluster = ScenarioSimulationTest.form(1).cluster();
        var admission = cluster.quorum().admission();
        var damaged = cluster.node(2).machine();
        var healthy = cluster.node(3).machine();
        var earlier = admission.claim(damaged);
        cluster.kill(2);
        cluster.quorum().blankDisk(2);
        cluster.start(2);
        cluster.runFor(SETTLE_NS);
        assertThat(admission.wasReplaced(earlier)).isTrue();
        // Without a leader, the replaced directory waits instead of moving its files aside.
        cluster.voterIds().forEach(cluster::kill);
        cluster.quorum().blankDisk(2);
        admission.remount(earlier);
        damaged.disk().mountForeign();
        cluster.start(2);
        cluster.start(3);
        cluster.start(1);

        assertThat(admission.judge(healthy)).isInstanceOf(Verdict.Resume.class);
        assertThat(admission.claim(damaged).logId())
                .isNotEqualTo(admission.claim(healthy).logId());
    }

    /** The move cannot reach the new minimum without its old replica, and no replica is added during a move. */
    @Test
    void aMoveEndsAlthoughTheReplicaCountWasRaisedMeanwhile() {
        ScenarioSimulationTest.Formed formed = ScenarioSimulationTest.form(1);
        SimCluster cluster = formed.cluster();
        formed.operator()
                .resources()
                .create(new SimSetup.Work("data", 1, 1, StateKind.STATE_DURABLE, OwnershipMode.LEASED));
        cluster.runFor(SETTLE_NS);
        int slot = cluster.invariants().image().resource("data").orElseThrow().slotOf(0);
        cluster.liveBrokers().forEach(id -> cluster.calls().block(id, CallFaults.Blocked.PREPARE, () -> {}));
        var controller = Objects.requireNonNull(cluster.controller()).unit();
        var drained = controller.submit(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(cluster.invariants().image().partitionAt(slot).leader())
                .build()));
        cluster.runFor(SETTLE_NS);
        assertThat(drained).isCompleted();
        assertThat(cluster.invariants().image().partitionAt(slot).isMoving()).isTrue();

        var raised = controller.submit(AlterResource.of(
                AlterResourceRequest.newBuilder().setName("data").setReplicas(3).build()));
        cluster.calls().heal();
        cluster.runFor(SETTLE_NS);

        assertThat(raised).isCompleted();
        assertThat(cluster.invariants().image().partitionAt(slot).isMoving()).isFalse();
        assertThat(cluster.invariants().image().partitionAt(slot).readyCount()).isEqualTo(3);
    }

    /** A flapping broker is unfenced during its backoff if there is no other one. Its partitions are then no outage. */
    @Test
    void aBrokerThatWasUnfencedDuringItsBackoffCountsAsALeader() {
        SimCluster cluster = ScenarioSimulationTest.form(1).cluster();
        SplittableRandom random = new SplittableRandom(1);
        ContainmentTrials trials = new ContainmentTrials(cluster, new Nemesis(cluster, Set.of(), 1, random), random);
        List.of(5, 6, 7).forEach(cluster::kill);
        for (int losses = 0; losses < 8; losses++) {
            cluster.kill(4);
            cluster.runFor(2200 * MS); // its lease ends
            cluster.start(4);
            cluster.runFor((losses < 7 ? 10_000 : 1000) * MS);
        }
        cluster.start(5);
        cluster.runFor(2000 * MS);
        for (int ms = 0; ms < 2000 && trials.unserved(Set.of(4)).isPresent(); ms += 50) {
            cluster.runFor(50 * MS); // a hand-over to broker 5 may be in progress
        }
        MetadataImage image = cluster.invariants().image();
        assertThat(image.broker(4).orElseThrow().losses().isWaiting(image.clockMs()))
                .isTrue();
        assertThat(image.work(4).leaders()).isPositive();
        assertThat(image.broker(5).orElseThrow().isUnfenced()).isTrue();

        assertThat(trials.unserved(Set.of(4))).isEmpty();
    }

    /** It would commit the old tail on a minority, and the next election would lose committed entries. */
    @Test
    void aStarvedWinnerDoesNotLeadAfterItHasLostItsMajority() {
        SimCluster cluster = ScenarioSimulationTest.form(1).cluster();
        int winner = cluster.quorum().leader() % 3 + 1;
        CpuBudget cpu =
                Objects.requireNonNull(cluster.node(winner).machine().process()).cpu();
        cpu.starve(300 * MS);
        cluster.runFor(1000 * MS);
        cluster.quorum().elect(winner, 0);
        cluster.runFor(10 * MS);
        cluster.world().network().separate(List.of(winner), cluster.nodeIds());
        cpu.heal();

        for (int ms = 0; ms < 1000; ms++) {
            cluster.runFor(MS);
            assertThat(cluster.quorum().memory().process(winner).orElseThrow().leadingTerm())
                    .isZero();
        }
    }

    private static ChangeReply submit(SimCluster cluster, AdminCommand<ChangeReply> command, String requestId) {
        ChangeOptions options =
                ChangeOptions.newBuilder().setRequestId(requestId).build();
        var reply = Objects.requireNonNull(cluster.controller())
                .unit()
                .submit(new AdminChange<>(command, options, ChangeReply.class))
                .toCompletableFuture();
        cluster.runFor(SETTLE_NS);
        assertThat(reply).isCompleted();
        return reply.join();
    }

    @Test
    void aChangeThatHasNothingToWriteClaimsNoOffset() {
        AdminCommand<ChangeReply> nothingToDo = new AdminCommand<>() {
            @Override
            public Message request() {
                return LiftFencingHoldRequest.getDefaultInstance();
            }

            @Override
            public String name() {
                return "nothing-to-do";
            }

            @Override
            public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
                return new Decision<>(
                        Cause.getDefaultInstance(),
                        List.of(),
                        offset -> ChangeReply.newBuilder().setOffset(offset).build());
            }
        };
        Decision<ChangeReply> decision = new AdminChange<>(
                        nothingToDo,
                        ChangeOptions.newBuilder().setRequestId("r1").build(),
                        ChangeReply.class)
                .decide(MetadataImage.EMPTY, 0);
        assertThat(decision.reply().apply(7).getOffset()).isEqualTo(-1);
    }
}
