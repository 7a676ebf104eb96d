package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The partitions of a co-located resource are where those of the other resource are, whatever happens to the brokers. */
class ColocationTest {
    private final Decider decider = Decider.cluster(6);

    private CreateResourceReply create(UnaryOperator<CreateResourceRequest.Builder> change) {
        return decider.run(new CreateResource(change.apply(CreateResourceRequest.newBuilder()
                        .setName("index")
                        .setPartitions(30)
                        .setReplicas(2)
                        .setColocateWith("orders"))
                .build()));
    }

    private CreateResourceReply alter(String name, UnaryOperator<AlterResourceRequest.Builder> change) {
        return decider.run(AlterResource.of(
                change.apply(AlterResourceRequest.newBuilder().setName(name).setAcceptRemap(true))
                        .build()));
    }

    private void checkTogether() {
        assertThat(decider.balance()).as("a fixed point plans nothing").isZero();
        Resource index = decider.image().resource("index").orElseThrow();
        for (int p = 0; p < index.partitions(); p++) {
            PartitionState anchor = decider.partition("orders", p);
            PartitionState state = decider.partition("index", p);
            assertThat(state.replicas())
                    .as("%s beside %s", state, anchor)
                    .isEqualTo(Arrays.copyOf(anchor.replicas(), index.replicationFactor()));
            assertThat(state.leader()).as("%s beside %s", state, anchor).isEqualTo(anchor.leader());
        }
    }

    @Test
    void aTokenFencedPartitionMovesAtOnceToTheSuccessorOfItsLeasedAnchor() {
        decider.create("orders", 60, 3);
        create(r -> r.setPartitions(60).setReplicas(3).setOwnership(OwnershipMode.TOKEN_FENCED));
        decider.settle();

        decider.run(new FenceBroker(
                1, decider.image().broker(1).orElseThrow().epoch(), CauseKind.PROOF_OF_DEATH, "it died"));
        int[] followers = IntStream.range(0, 60)
                .map(p -> decider.partition("index", p).leader())
                .toArray();
        decider.run(new LeaseOver(decider.expiredLease(1), "it ended"));

        assertThat(IntStream.range(0, 60)
                        .map(p -> decider.partition("orders", p).leader())
                        .toArray())
                .containsExactly(followers);
    }

    @Test
    void aBrokerThatCannotPrepareThemGetsOnlyAFewOfThem() {
        decider.create("orders", 30, 2);
        create(r -> r);
        decider.settle();
        decider.join(Decider.record(7));
        decider.balance(); // all anchors begin to move, and their partitions follow
        Set<ReplicaId> failing = failingOn(7);
        assertThat(failing).hasSizeGreaterThan(2);
        decider.agentsWork(failing);
        int anchor = IntStream.range(0, 30)
                .filter(p -> !decider.partition("orders", p).hasReplica(7))
                .findFirst()
                .orElseThrow();

        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(anchor)
                .addReplicas(decider.partition("orders", anchor).leader())
                .addReplicas(7)
                .build()));
        decider.agentsWork(failing);
        decider.agentsWork(failing);
        decider.stall(failing);
        decider.run(new Balance(2, Decider.DELAY_MS));

        assertThat(decider.partition("orders", anchor).replicas()).contains(7);
        assertThat(failingOn(7)).isEqualTo(failing);
    }

    @Test
    void aLongGuardedActionKeepsThePartitionAndItsAnchorInPlace() {
        decider.create("orders", 30, 2);
        create(r -> r);
        decider.settle();
        int leader = decider.partition("index", 0).leader();
        decider.busy(IntStream.range(0, 30)
                .mapToObj(p -> decider.partition("index", p).slot())
                .collect(Collectors.toSet()));

        decider.join(Decider.record(7));
        assertThat(decider.balance()).isZero();
        decider.run(new MoveLeader(MovePartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(0)
                .setTo(decider.partition("orders", 0).replica(1))
                .build()));
        decider.settle();
        assertThat(decider.partition("index", 0).leader()).isEqualTo(leader);

        decider.busy(Set.of());
        decider.settle();
        checkTogether();
    }

    private Set<ReplicaId> failingOn(int broker) {
        return decider.partitions().stream()
                .filter(state -> state.resource().name().equals("index") && state.isAdding(broker))
                .map(state -> new ReplicaId(state.slot(), broker))
                .collect(Collectors.toSet());
    }

    @Test
    void newPartitionsAreTogetherFromTheStart() {
        decider.create("orders", 30, 2);
        assertThat(create(r -> r).getResource().getColocatedWith()).isEqualTo("orders");
        checkTogether();
        alter("orders", r -> r.setPartitions(40));
        alter("index", r -> r.setPartitions(40));
        long moves = decider.image().nextOffset();
        decider.settle();
        assertThat(decider.image().nextOffset() - moves).isLessThan(5);
        checkTogether();
    }

    @Test
    void anExistingResourceMovesThereAndFollowsAJoin() {
        create(r -> r.clearColocateWith().setReplicas(1));
        decider.create("orders", 60, 3);
        assertThat(alter("index", r -> r.setColocateWith("orders")).getMessage())
                .isEqualTo("Resource index is co-located with orders");
        decider.settle();
        checkTogether();
        decider.join(Decider.record(7));
        decider.settle();
        assertThat(decider.replicas(7)).isGreaterThan(20);
        checkTogether();
        alter("index", r -> r.setReplicas(3));
        decider.settle();
        checkTogether();
        alter("index", r -> r.setReplicas(2));
        decider.settle();
        checkTogether();
        alter("index", r -> r.setColocateWith(""));
        assertThat(decider.sentence()).isEqualTo("Resource index is no longer co-located with orders");
        decider.settle();
        assertThat(decider.balance()).isZero();
    }

    @Test
    void theSameBrokerLeadsAfterADeathWithoutAnotherHandOver() {
        create(r -> r.clearColocateWith());
        decider.create("orders", 30, 3);
        alter("index", r -> r.setColocateWith("orders"));
        decider.settle();
        decider.kill(2);
        for (PartitionState state : decider.partitions()) {
            assertThat(state.leader()).isNotIn(2, PartitionState.NONE);
            PartitionState anchor = decider.partition("orders", state.partition());
            if (state.hasReplica(anchor.leader())) {
                assertThat(state.leader()).isEqualTo(anchor.leader());
            }
        }
        decider.settle();
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();
        checkTogether();
    }

    @Test
    void aDrainedBrokerIsEmptied() {
        decider.create("orders", 30, 2);
        create(r -> r.setReplicas(1));
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(3)
                .build()));
        decider.settle();
        assertThat(decider.replicas(3)).isZero();
        assertThat(decider.image().operations().open()).isEmpty();
        checkTogether();
    }

    /** Otherwise the drain would wait until nobody remembers the failure. */
    @Test
    void aSuspectLeavesADrainedBrokerToo() {
        decider.create("orders", 30, 2);
        create(r -> r);
        int owner = suspect(7);
        assertThat(decider.partition("index", 7).hasReplica(owner)).isTrue();
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(owner)
                .build()));
        decider.settle();
        assertThat(decider.replicas(owner)).isZero();
        assertThat(decider.image().operations().open()).isEmpty();
    }

    @Test
    void aSuspectGetsAReplacementForALostReplica() {
        decider.create("orders", 30, 2);
        create(r -> r);
        int owner = suspect(7);
        decider.kill(owner);

        for (int round = 0; round < 10; round++) {
            decider.run(new Balance(100, 0));
            decider.agentsWork();
        }

        assertThat(decider.image().suspect(decider.partition("index", 7).slot()))
                .isPresent();
        assertThat(decider.replicas(owner)).isZero();
    }

    /** It stays where it is, so that no place hides the failure; but it is as safe as its resource asks for (simulator, seed 530). */
    @Test
    void aSuspectGetsTheReplicasThatItLacks() {
        decider.create("orders", 30, 2);
        create(r -> r.setReplicas(1));
        suspect(7);
        int owner = decider.partition("index", 7).leader();
        alter("index", r -> r.setReplicas(2));
        decider.settle();
        assertThat(decider.partition("index", 7).replicas()).hasSize(2).contains(owner);
        assertThat(decider.balance()).isZero();
    }

    /** The leader of a partition of "index" dies once while starting to lead it; returns who that was. */
    private int suspect(int partition) {
        PartitionState suspect = decider.partition("index", partition);
        int owner = suspect.leader();
        decider.kill(owner);
        decider.run(new RegisterBroker(
                Decider.record(owner, "", 100, "again"),
                false,
                Long.MAX_VALUE,
                0,
                List.of(LeadReport.newBuilder()
                        .setResourceId(suspect.resource().id())
                        .setPartition(partition)
                        .setLeaderEpoch(suspect.leaderEpoch())
                        .build()),
                Parking.DEFAULTS,
                false));
        decider.run(new UnfenceBroker(owner, decider.epoch(owner), "it is ready"));
        decider.agentsWork();
        assertThat(decider.image().suspect(suspect.slot())).isPresent();
        return owner;
    }

    @Test
    void whatCannotBeThereIsElsewhereUntilItCan() {
        decider.create("orders", 12, 1);
        create(r -> r.setPartitions(12).setReplicas(1));
        decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .setPartition(0)
                .addReplicas(2)
                .build()));
        decider.settle();
        checkTogether();
        for (int id = 1; id <= 5; id++) {
            decider.kill(id);
            decider.advance(10_000);
        }
        decider.settle();
        assertThat(decider.partitions()).allMatch(state -> state.leader() == 6);
        checkTogether();
    }

    @Test
    void whatMakesNoSenseIsRefusedAndChangesNothing() {
        decider.create("orders", 30, 2);
        create(r -> r);
        decider.create("jobs", 10, 2);
        long offset = decider.image().nextOffset();
        assertThatThrownBy(() -> create(r -> r.setName("x").setColocateWith("nothing")))
                .hasMessageContaining("no resource 'nothing'");
        assertThatThrownBy(() -> create(r -> r.setName("x").setPartitions(31)))
                .hasMessage("Resource x cannot be created: x, co-located with orders, would have 31 partitions and"
                        + " orders only 30.");
        assertThatThrownBy(() -> create(r -> r.setName("x").setReplicas(3))).hasMessageContaining("3 replicas");
        assertThatThrownBy(() -> create(r -> r.setName("x").putRequiredTags("disk", "ssd")))
                .hasMessageContaining("tags that orders does not require");
        assertThatThrownBy(() -> create(r -> r.setName("x").setColocateWith("index")))
                .hasMessageContaining("index is itself co-located with orders");
        assertThatThrownBy(() -> create(r -> r.setName("x").setApartFrom("jobs")))
                .hasMessageContaining("only one of the two");
        assertThatThrownBy(() -> alter("orders", r -> r.setColocateWith("orders")))
                .hasMessageContaining("cannot have an affinity to itself");
        assertThatThrownBy(() -> alter("orders", r -> r.setColocateWith("index")))
                .hasMessageContaining("index has an affinity to orders, which would form a cycle");
        assertThatThrownBy(() -> alter("orders", r -> r.setColocateWith("jobs")))
                .hasMessageContaining("index is co-located with it");
        assertThatThrownBy(() -> alter("orders", r -> r.setReplicas(1))).hasMessageContaining("orders only 1");
        assertThatThrownBy(() -> alter("index", r -> r.setPartitions(31))).hasMessageContaining("orders only 30");
        assertThatThrownBy(() -> decider.run(new DeleteResource(
                        DeleteResourceRequest.newBuilder().setName("orders").build())))
                .hasMessageContaining("index is co-located with it");
        assertThatThrownBy(() -> decider.run(new MoveLeader(MovePartitionRequest.newBuilder()
                        .setResource("index")
                        .setPartition(3)
                        .setTo(decider.partition("index", 3).replica(1))
                        .build())))
                .hasMessageContaining("its leader follows orders/3");
        assertThatThrownBy(() -> decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                        .setResource("index")
                        .setPartition(3)
                        .addReplicas(1)
                        .addReplicas(2)
                        .build())))
                .hasMessageContaining("its placement follows orders/3");
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
    }

    private boolean isLive(int id) {
        return decider.image().broker(id).filter(Broker::isUnfenced).isPresent();
    }

    /** A new process takes the place of the last one when the lease of that is over. */
    private void join(int id) {
        if (decider.image().broker(id).isPresent()) {
            decider.run(new LeaseOver(decider.expiredLease(id), "it ended"));
        }
        decider.join(Decider.record(id, "", 100, "i" + decider.image().nextOffset()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    @Tag("simulator-5")
    void theyStayTogetherInChurn(long seed) {
        Random random = new Random(seed);
        StateKind state = random.nextBoolean() ? StateKind.STATE_DURABLE : StateKind.STATE_NONE;
        int replicas = 1 + random.nextInt(3);
        create(r -> r.clearColocateWith().setReplicas(replicas).setStateKind(state));
        decider.create("orders", 30 + random.nextInt(20), replicas + random.nextInt(2));
        decider.create("others", 20, 2);
        alter("index", r -> r.setColocateWith("orders"));
        decider.settle();
        checkTogether();
        for (int event = 0; event < 12; event++) {
            int id = 1 + random.nextInt(7);
            if (isLive(id)) {
                decider.fence(id, random.nextBoolean() ? CauseKind.PROOF_OF_DEATH : CauseKind.OPERATOR);
            } else {
                join(id);
            }
            if (random.nextInt(3) == 0) {
                decider.advance(Decider.DELAY_MS + 1);
            }
            decider.settle();
            assertThat(decider.balance()).isZero();
        }
        for (int id = 1; id <= 7; id++) {
            if (!isLive(id)) {
                join(id);
            }
        }
        decider.settle();
        checkTogether();
    }
}
