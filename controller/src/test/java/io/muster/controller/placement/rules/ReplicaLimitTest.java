package io.muster.controller.placement.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.decide.resource.GrowResource;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.controller.explain.ReplicaShortage;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every batch of these tests is checked against the limits. */
class ReplicaLimitTest {
    private static final int UNLIMITED = 0;
    private final Decider decider = Decider.cluster(0);

    ReplicaLimitTest() {
        decider.onApplied(applied -> applied.after().brokers().forEach(broker -> {
            if (broker.replicaLimit() > 0) {
                assertThat(decider.replicas(broker.id()))
                        .as(decider.sentence())
                        .isLessThanOrEqualTo(Math.max(
                                broker.replicaLimit(),
                                applied.before().work(broker.id()).replicas()));
            }
        }));
    }

    private void join(int id, int limit) {
        join(id, limit, "");
    }

    private void join(int id, int limit, String rack) {
        decider.join(Decider.record(id, rack, 100, "start-" + decider.image().nextOffset()).toBuilder()
                .setReplicaLimit(limit)
                .build());
    }

    private void kill(int... ids) {
        for (int id : ids) {
            decider.kill(id);
        }
        decider.advance(Decider.DELAY_MS + 1);
        decider.run(new GrantLeaderless());
        decider.settle();
    }

    private int leaderless() {
        return decider.image().sets().leaderlessCount();
    }

    private String shortage() {
        return ReplicaShortage.describe(decider.image(), decider.context());
    }

    private static CreateResourceRequest.Builder resource(String name, int partitions, int replicas) {
        return CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas);
    }

    /** Broker 1 holds 20 partitions, and broker 2 has room for 5. */
    private void largeAndSmall() {
        join(1, UNLIMITED);
        decider.create("a", 20, 1);
        join(2, 5);
    }

    @Test
    void failoverLeavesTheRestWaitingUntilThereIsRoom() {
        largeAndSmall();
        decider.pieceBytes(30);
        kill(1);
        assertThat(leaderless()).isEqualTo(15);
        assertThat(shortage()).contains("No broker has room", "broker 2");
        assertThat(new PartitionExplanation(decider.image(), decider.partition("a", 19), decider.context())
                        .reply()
                        .getMovement())
                .contains("No broker has room for a replica of a/19");
        assertThat(Decider.from(decider.reloaded(), decider.wallMs(), 1000).run(new GrantLeaderless()))
                .as("a new controller knows the limit")
                .isFalse();

        join(3, 15);
        assertThat(leaderless()).isZero();
        assertThat(shortage()).isEmpty();
    }

    @Test
    void aDeletionMakesRoom() {
        join(1, UNLIMITED);
        decider.create("a", 5, 1);
        decider.create("b", 5, 1);
        join(2, 5);
        kill(1);
        assertThat(leaderless()).isEqualTo(5);
        decider.release("a");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("a").build()));
        decider.run(new GrantLeaderless());
        assertThat(leaderless()).isZero();
    }

    @Test
    void balanceAndManualPlansStopAtTheLimit() {
        largeAndSmall();
        decider.settle();
        assertThat(decider.replicas(2)).isEqualTo(5);
        assertThat(shortage()).as("nothing waits").isEmpty();
        int other = decider.image()
                .partitionAt(decider.image().work(1).iterator().nextInt())
                .partition();
        assertThatThrownBy(() -> decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                        .setResource("a")
                        .setPartition(other)
                        .addReplicas(2)
                        .build())))
                .hasMessageContaining("broker 2 has reached its replica limit of 5");
    }

    @Test
    void aShutdownFinishesWithoutRoomAndCanStopWarnsOfIt() {
        largeAndSmall();
        assertThat(new StopCheck(decider.image(), Voters.NONE, List.of(1), decider.context()).reasons())
                .hasSize(15)
                .allMatch(text -> text.endsWith("replica limit"));
        decider.run(new StopBroker(1, decider.epoch(1)));
        decider.settle();
        assertThat(decider.run(new StopBroker(1, decider.epoch(1)))).isTrue();
        assertThat(decider.leaders(2)).isEqualTo(5);
    }

    @Test
    void aDrainWaitsForRoom() {
        largeAndSmall();
        StartOperationRequest.Builder drain =
                StartOperationRequest.newBuilder().setKind(OperationKind.DRAIN).addBrokers(1);
        assertThatThrownBy(() -> decider.run(new StartOperation(drain.build()))).hasMessageContaining("room for 5");
        decider.run(new StartOperation(drain.setAsFarAsPossible(true).build()));
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(15);
        assertThat(shortage()).contains("No broker has room");
        join(3, 15);
        decider.settle();
        assertThat(decider.replicas(1)).isZero();
    }

    @Test
    void aSmallReplacementLeavesTheRestToOthers() {
        largeAndSmall();
        join(3, UNLIMITED);
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.REPLACE)
                .addBrokers(1)
                .setReplacement(2)
                .build()));
        decider.settle();
        assertThat(decider.replicas(3)).isEqualTo(15);
    }

    @Test
    void aRepairUsesAnotherRackIfItsOwnIsFull() {
        join(1, UNLIMITED, "x");
        join(2, UNLIMITED, "y");
        decider.create("a", 10, 2);
        join(3, UNLIMITED, "x");
        join(4, 3, "y");
        kill(2);
        assertThat(decider.replicas(2)).isZero();
        assertThat(decider.replicas(4)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"STATE_NONE, 0", "STATE_DURABLE, 4"})
    void onlyStatelessStandbysYieldToUnservedPartitions(StateKind kind, int unserved) {
        join(2, 6);
        join(3, 6);
        decider.run(
                new CreateResource(resource("pairs", 6, 2).setStateKind(kind).build()));
        decider.settle();
        join(1, UNLIMITED);
        join(5, UNLIMITED);
        decider.create("single", 4, 1);
        kill(1, 5);
        assertThat(leaderless()).isEqualTo(unserved);

        join(4, UNLIMITED);
        decider.settle();
        assertThat(decider.partitions()).noneMatch(state -> state.isUnderReplicated());
    }

    @Test
    void aBrokerAboveItsLimitKeepsAndLeadsItsReplicas() {
        join(1, UNLIMITED);
        decider.create("a", 10, 1);
        kill(1);
        join(1, 4);
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(10);
        assertThat(shortage()).contains("exceeded on broker 1");
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "a, ''", "'', a"})
    void aCreationPassesOverABrokerThatFillsUp(String with, String apartFrom) {
        join(1, 22, "x");
        join(2, UNLIMITED, "y");
        decider.create("a", 20, 2);
        for (int id = 3; id <= 6; id++) {
            join(id, UNLIMITED, "y");
        }
        decider.run(new CreateResource(resource("b", 20, 2)
                .setColocateWith(with)
                .setApartFrom(apartFrom)
                .build()));
        decider.settle();
        assertThat(decider.partitions()).hasSize(40).allMatch(state -> state.readyCount() == 2);
    }

    @Test
    void aCreationWaitsIfAFailoverTakesItsRoom() {
        join(1, 15);
        join(2, UNLIMITED);
        join(3, UNLIMITED);
        decider.create("a", 15, 1);
        decider.pieceBytes(10);
        Command<?> rest = Objects.requireNonNull(
                decider.runOnePiece(new CreateResource(resource("b", 15, 1).build())));
        kill(2, 3);
        assertThatThrownBy(() -> decider.run(rest))
                .isInstanceOfSatisfying(
                        MusterException.class,
                        e -> assertThat(e.code().isRefusal()).isFalse())
                .hasMessageContaining("replica limit");
        join(4, UNLIMITED);
        decider.run(new GrowResource(decider.partition("b", 0).resource().id()));
        decider.settle();
        assertThat(decider.leaders(1) + decider.leaders(4)).isEqualTo(30);
    }

    private void start(OperationKind kind, int id) {
        decider.run(new StartOperation(
                StartOperationRequest.newBuilder().setKind(kind).addBrokers(id).build()));
    }

    @Test
    void aDrainDoesNotCountOnTheRoomOfACordonedBroker() {
        largeAndSmall();
        join(3, UNLIMITED);
        start(OperationKind.DRAIN, 3);
        decider.settle();
        join(4, 2);
        assertThatThrownBy(() -> start(OperationKind.DRAIN, 1)).hasMessageContaining("room for 2");
    }

    @Test
    void aLeaderDrainKeepsServingWhatDoesNotFit() {
        largeAndSmall();
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN_LEADERS)
                .addBrokers(1)
                .setAsFarAsPossible(true)
                .build()));
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(15);
        assertThat(decider.leaders(2)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 45})
    void randomChangesKeepTheLimitsAndHealWhenThereIsRoom(int seed) {
        Random random = new Random(seed);
        for (int id = 1; id <= 6; id++) {
            join(id, id <= 3 ? UNLIMITED : 8 + random.nextInt(20), "rack" + id % 3);
        }
        for (int step = 0; step < 40; step++) {
            try {
                changeAtRandom(random);
            } catch (MusterException e) {
                assertThat(e.code().isRefusal()).as(e.getMessage()).isTrue();
            }
        }
        decider.settle();
        decider.advance(Decider.DELAY_MS); // a broker that has flapped must wait before it is unfenced
        for (int id = 1; id <= 9; id++) {
            if (id > 6 || decider.broker(id).isFenced()) {
                join(id, UNLIMITED, "rack" + id % 3);
            }
        }
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertThat(leaderless()).isZero();
        assertThat(decider.partitions()).noneMatch(state -> state.isUnderReplicated() || state.isMoving());
    }

    private void changeAtRandom(Random random) {
        int id = 1 + random.nextInt(6);
        String name = "r" + random.nextInt(4);
        var alter = AlterResourceRequest.newBuilder().setName(name);
        switch (random.nextInt(12)) {
            case 0, 1, 2 ->
                decider.run(new CreateResource(resource(name, 8, 1 + random.nextInt(3))
                        .setStateKind(random.nextInt(3) == 0 ? StateKind.STATE_DURABLE : StateKind.STATE_NONE)
                        .setColocateWith(name.equals("r1") ? "r0" : "")
                        .setApartFrom(name.equals("r2") ? "r0" : "")
                        .build()));
            case 3 ->
                decider.run(AlterResource.of(
                        alter.setReplicas(1 + random.nextInt(3)).build()));
            case 4 ->
                decider.run(AlterResource.of(alter.setPartitions(8 + random.nextInt(8))
                        .setAcceptRemap(true)
                        .build()));
            case 5, 6, 7 -> {
                if (decider.broker(id).isFenced()) {
                    join(id, Math.max(1, decider.replicas(id) + random.nextInt(-2, 8)), "rack" + id % 3);
                } else {
                    decider.kill(id);
                }
            }
            case 8 -> start(random.nextBoolean() ? OperationKind.DRAIN : OperationKind.DRAIN_LEADERS, id);
            case 9 -> kill();
            case 10 -> decider.balance();
            default -> decider.agentsWork();
        }
    }
}
