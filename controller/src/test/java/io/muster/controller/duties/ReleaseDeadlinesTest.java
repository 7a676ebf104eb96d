package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.OptionalReleases;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReleaseProgress;
import io.muster.rpc.v1.Released;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StatusUpdate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hand-over waits for the acknowledgement, or for the end of the old owner's lease, and for nothing else. */
@Tag("gate")
class ReleaseDeadlinesTest {
    private final Rig rig = new Rig().lead();
    private final Rig.Client two = rig.client(2);
    private final Rig.Client three = rig.client(3);
    private Rig.Client old = two;
    private Rig.Client next = three;

    @BeforeEach
    void aPartitionWithAReadyStandby() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(1)
                .setReplicas(2)
                .build()));
        PartitionRefs all = PartitionRefs.newBuilder()
                .setResourceId(resource().id())
                .addAllPartitions(IntStream.range(0, 1).boxed().toList())
                .build();
        two.beat(Heartbeat.newBuilder().setWantsUnfenced(true).addBecameReady(all));
        three.beat(Heartbeat.newBuilder().setWantsUnfenced(true).addBecameReady(all));
        rig.pass(300, () -> {});
        if (partition().leader() == 3) {
            old = three;
            next = two;
        }
        assertThat(partition().leader()).isEqualTo(old.id);
        assertThat(partition().isReady(next.id)).isTrue();
    }

    private Resource resource() {
        return rig.log.image().resource("orders").orElseThrow();
    }

    private PartitionState partition() {
        return rig.log.image().partitionAt(resource().slotOf(0));
    }

    private void passWithHeartbeats(long ms) {
        rig.pass(ms, () -> {
            if (rig.nowNs / 10_000_000 % 25 == 0) {
                old.beat();
                next.beat();
            }
        });
    }

    private void move() {
        rig.ask(new MoveLeader(MovePartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(0)
                .setTo(next.id)
                .build()));
        assertThat(partition().leader()).isEqualTo(PartitionState.NONE);
        assertThat(partition().releasing()).isEqualTo(old.id);
    }

    private void balance(PartitionState led, int to) {
        rig.ask(new Command<Boolean>() {
            @Override
            public String name() {
                return "balance";
            }

            @Override
            public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
                PartitionTransitions transitions = new PartitionTransitions(image, context);
                transitions.grants().revoke(led, to);
                return new Decision<>(
                        Decision.cause(CauseKind.BALANCE, Decision.CONTROLLER, "test"),
                        transitions.records(),
                        offset -> true);
            }
        });
    }

    @Test
    void anOptionalMoveWaitsForItsBrokerWithoutALimit() {
        balance(partition(), next.id);

        passWithHeartbeats(400_000);

        assertThat(partition().releasing()).isEqualTo(old.id);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStopLeavesATokenFencedReleaseItsTimeoutIfBalancingHasDelayedIt(boolean wasDelayed) {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("tokens")
                .setPartitions(1)
                .setReplicas(2)
                .setOwnership(OwnershipMode.TOKEN_FENCED)
                .build()));
        Resource tokens = rig.log.image().resource("tokens").orElseThrow();
        Supplier<PartitionState> state = () -> rig.log.image().partitionAt(tokens.slotOf(0));
        Rig.Client owner = state.get().leader() == old.id ? old : next;
        balance(state.get(), owner == old ? next.id : old.id);
        owner.addsStatus = false;
        owner.beat(Heartbeat.newBuilder()
                .setWantsUnfenced(true)
                .setStatus(StatusUpdate.getDefaultInstance())
                .addReleaseProgress(ReleaseProgress.newBuilder()
                        .setResourceId(tokens.id())
                        .setLeaderEpoch(state.get().leaderEpoch())
                        .setAwaitedActions(wasDelayed)));
        passWithHeartbeats(3_000);

        owner.beat(Heartbeat.newBuilder().setWantsToStop(true));

        passWithHeartbeats(1_500);
        assertThat(state.get().isHandingOver()).isEqualTo(wasDelayed);
        passWithHeartbeats(700);
        assertThat(state.get().isHandingOver()).isFalse();
    }

    @Test
    void aBrokenSessionDuringALongWaitDoesNotCostTheLease() {
        balance(partition(), next.id);
        passWithHeartbeats(5000);

        old.beat();
        old.giveUp();
        rig.pass(300, next::beat);

        assertThat(rig.batches(CauseKind.LEASE_WITHDRAWAL)).isEmpty();
    }

    @Test
    void anOperatorsMoveIsNotOptional() {
        move();
        passWithHeartbeats(600);

        OptionalReleases answer = old.last().getRenewal().getOptionalReleases();
        assertThat(answer.getOffset()).isEqualTo(rig.log.image().nextOffset());
        assertThat(answer.getPartitionsList()).isEmpty();
    }

    @Test
    void theAcknowledgementGrantsAtOnce() {
        long epoch = partition().leaderEpoch();
        move();
        old.beat(Heartbeat.newBuilder()
                .setWantsUnfenced(true)
                .addReleased(Released.newBuilder()
                        .setResourceId(resource().id())
                        .setPartition(0)
                        .setLeaderEpoch(epoch)));
        rig.settle();

        assertThat(partition().leader()).isEqualTo(next.id);
        assertThat(partition().leaderEpoch()).isGreaterThan(epoch);
    }

    @Test
    void withoutItTheOldOwnersLeaseRunsOutFirst() {
        move();
        long knewOffset = rig.log.image().nextOffset() - 1;
        old.applied = knewOffset; // it never hears of the revocation, but heartbeats
        passWithHeartbeats(5900);
        assertThat(partition().releasing()).isEqualTo(old.id);
        long leases = old.renewals();
        passWithHeartbeats(400);
        assertThat(partition().releasing()).as("its lease is not over").isEqualTo(old.id);
        assertThat(rig.controller.liveness().view(old.id, rig.nowNs).leaseLeftMs())
                .isPositive();

        passWithHeartbeats(2300);
        assertThat(partition().leader()).isEqualTo(next.id);
        assertThat(old.renewals()).isLessThanOrEqualTo(leases + 1);

        // Its image still says that it leads: no lease until it knows better.
        long afterwards = old.renewals();
        passWithHeartbeats(500);
        assertThat(old.renewals()).isEqualTo(afterwards);
        old.applied = -1;
        passWithHeartbeats(1000);
        assertThat(old.renewals()).isGreaterThan(afterwards);
    }

    @Test
    void whereTheStorageFencesByEpochTheNextOwnerWaitsForTheTimeoutAndNotForTheLease() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("shards")
                .setPartitions(1)
                .setReplicas(2)
                .setOwnership(OwnershipMode.TOKEN_FENCED)
                .build()));
        Resource shards = rig.log.image().resource("shards").orElseThrow();
        PartitionState shard = rig.log.image().partitionAt(shards.slotOf(0));
        Rig.Client owner = shard.leader() == 2 ? two : three;
        Rig.Client other = owner == two ? three : two;
        other.beat(Heartbeat.newBuilder()
                .setWantsUnfenced(true)
                .addBecameReady(
                        PartitionRefs.newBuilder().setResourceId(shards.id()).addPartitions(0)));
        rig.settle();
        rig.ask(new MoveLeader(MovePartitionRequest.newBuilder()
                .setResource("shards")
                .setPartition(0)
                .setTo(other.id)
                .build()));
        passWithHeartbeats(900);
        assertThat(rig.log.image().partitionAt(shards.slotOf(0)).releasing()).isEqualTo(owner.id);

        passWithHeartbeats(200);

        assertThat(rig.log.image().partitionAt(shards.slotOf(0)).leader()).isEqualTo(other.id);
        assertThat(rig.controller.liveness().view(owner.id, rig.nowNs).leaseLeftMs())
                .as("its lease may still hold")
                .isPositive();
    }

    @Test
    void anOwnerFencedByHandKeepsItsWorkFromOthersUntilItsLeaseIsOver() {
        rig.ask(new SetFence(SetBrokerFenceRequest.newBuilder()
                .setId(old.id)
                .setFenced(true)
                .setReason("test")
                .build()));
        assertThat(rig.brokerState(old.id).isFenced()).isTrue();
        assertThat(partition().leader()).isEqualTo(PartitionState.NONE);
        long leases = old.renewals();

        passWithHeartbeats(1000);
        assertThat(partition().leader()).isEqualTo(PartitionState.NONE);
        passWithHeartbeats(1200);
        assertThat(partition().leader()).isEqualTo(next.id);
        assertThat(old.renewals()).isEqualTo(leases);
    }

    @Test
    void aNewControllerDoesNotGrantBeforeWhatItsPredecessorGrantedIsOver() {
        rig.ask(new SetFence(SetBrokerFenceRequest.newBuilder()
                .setId(old.id)
                .setFenced(true)
                .setReason("test")
                .build()));
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
        rig.pass(2900);
        assertThat(partition().leader()).isEqualTo(PartitionState.NONE);
        rig.pass(250);

        assertThat(partition().releasing()).isEqualTo(PartitionState.NONE);
    }

    @Test
    void aBrokerThatHasAppliedTheRevokeKeepsItsLeaseHoweverLateItIs() {
        move();

        for (int second = 0; second < 20; second++) {
            long leases = old.renewals();
            passWithHeartbeats(1000);
            assertThat(old.renewals()).isGreaterThan(leases);
        }

        assertThat(partition().releasing()).isEqualTo(old.id);
        assertThat(rig.brokerState(old.id).losses().count()).isZero();
    }

    @Test
    void aBrokerKeepsItsLeaseWhileItLeavesALaggingVoter() {
        old.applied = rig.log.image().nextOffset();
        move();
        passWithHeartbeats(5000);

        old.applied = -1;
        passWithHeartbeats(4000);

        assertThat(rig.batches(CauseKind.LEASE_WITHDRAWAL)).isEmpty();
    }

    @Test
    void reconnectingDoesNotPostponeTheWithdrawalAgainAndAgain() {
        long stuckAt = rig.log.image().nextOffset();
        old.applied = stuckAt;
        move();
        for (int round = 0; round < 4; round++) {
            passWithHeartbeats(4000);
            old = rig.new Client(old.id).register();
            old.applied = stuckAt;
        }

        assertThat(partition().leader()).isEqualTo(next.id);
    }

    @Test
    void aBrokerThatAppliesTheRevokeLateGetsItsLeaseBackAtOnce() {
        old.applied = rig.log.image().nextOffset();
        move();
        passWithHeartbeats(6500);
        assertThat(rig.batches(CauseKind.LEASE_WITHDRAWAL)).hasSize(1);
        long leases = old.renewals();

        old.applied = -1;
        passWithHeartbeats(4000);

        assertThat(old.renewals()).isGreaterThan(leases + 10);
        assertThat(partition().releasing()).isEqualTo(old.id);
    }

    @Test
    void eachResourceHasItsOwnDeadline() {
        for (int timeoutMs : new int[] {5_000, 500}) {
            String name = "within-" + timeoutMs;
            rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName(name)
                    .setPartitions(2)
                    .setReplicas(2)
                    .setOwnership(OwnershipMode.TOKEN_FENCED)
                    .setFailures(FailurePolicy.newBuilder().setReleaseTimeoutMs(timeoutMs))
                    .build()));
            Resource made = rig.log.image().resource(name).orElseThrow();
            int led = rig.log.image().partitionAt(made.slotOf(0)).leader() == old.id ? 0 : 1;
            next.beat(Heartbeat.newBuilder()
                    .setWantsUnfenced(true)
                    .addBecameReady(
                            PartitionRefs.newBuilder().setResourceId(made.id()).addPartitions(led)));
            rig.settle();
            rig.ask(new MoveLeader(MovePartitionRequest.newBuilder()
                    .setResource(name)
                    .setPartition(led)
                    .setTo(next.id)
                    .build()));
        }
        assertThat(rig.log.image().work(old.id).releasingCount()).isEqualTo(2);

        passWithHeartbeats(600);
        assertThat(rig.log.image().work(old.id).releasingCount()).isEqualTo(1);
        passWithHeartbeats(4200);
        assertThat(rig.log.image().work(old.id).releasingCount()).isEqualTo(1);
        passWithHeartbeats(300);
        assertThat(rig.log.image().work(old.id).releasingCount()).isZero();
    }
}
