package io.muster.controller.decide.operation;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.error.ErrorCode;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What operators do with brokers. {@link Decider#settle} plays the agents and lets balance and the operations go on until nothing changes. */
class OperationsTest {
    private final Decider decider = Decider.cluster(4);

    private static StartOperationRequest.Builder of(OperationKind kind, Integer... brokers) {
        return StartOperationRequest.newBuilder().setKind(kind).addAllBrokers(List.of(brokers));
    }

    private long start(StartOperationRequest.Builder request) {
        return decider.run(new StartOperation(request.build())).getOperation().getId();
    }

    private void change(long id, OperationAction action) {
        decider.run(new ChangeOperation(
                ChangeOperationRequest.newBuilder().setId(id).setAction(action).build()));
    }

    private void cordon(int id, boolean cordoned) {
        decider.run(new SetCordon(SetBrokerCordonRequest.newBuilder()
                .setId(id)
                .setCordoned(cordoned)
                .build()));
    }

    private OperationRecord operation(long id) {
        return decider.image().operations().find(id).orElseThrow();
    }

    private void durable(String name, int partitions, int replicas) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
    }

    private Map<Integer, int[]> replicas() {
        return decider.partitions().stream().collect(Collectors.toMap(PartitionState::slot, PartitionState::replicas));
    }

    @Test
    void aDrainedBrokerIsEmptyAndNothingElseMoved() {
        decider.create("orders", 60, 2);
        decider.create("jobs", 40, 1);
        decider.settle();
        Map<Integer, int[]> before = replicas();
        int held = decider.replicas(4);
        long id = start(of(OperationKind.DRAIN, 4));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(operation(id).getTotal())
                .as("replicas, and leaderships of orders")
                .isEqualTo(held + 15);
        assertThat(decider.replicas(4)).isZero();
        assertThat(decider.broker(4).isCordoned()).isTrue();
        Map<Integer, int[]> after = replicas();
        long moved = before.keySet().stream()
                .mapToLong(slot -> Arrays.stream(before.get(slot))
                        .filter(b -> Arrays.stream(after.get(slot)).noneMatch(a -> a == b))
                        .count())
                .sum();
        assertThat(moved).isEqualTo(held);
        assertThat(decider.replicas(1)).isBetween(53, 54);

        cordon(4, false);
        decider.settle();
        assertThat(decider.replicas(4)).isEqualTo(held);
    }

    private OperationInfo progress(long id) {
        return OperationProgress.of(decider.image(), operation(id), decider.context());
    }

    /** With one move at a time, a drain moves one replica and then only leaderships. */
    private void moveOneAtATime(int rounds) {
        for (int round = 0; round < rounds; round++) {
            decider.run(new Balance(1, Decider.DELAY_MS));
            decider.agentsWork();
            decider.advance(1000);
        }
    }

    @Test
    void drainProgressCountsLeaderships() {
        decider.create("orders", 80, 3);
        long id = start(of(OperationKind.DRAIN, 4));
        moveOneAtATime(10);

        assertThat(decider.replicas(4)).isEqualTo(59);
        assertThat(decider.leaders(4)).isEqualTo(11);
        assertThat(progress(id).getDone()).isEqualTo(10);
        assertThat(progress(id).getTotal()).isEqualTo(60 + 20);
        assertThat(progress(id).getLeftMs()).isEqualTo(70_000);
    }

    @Test
    void aDrainWaitsForTheWorkOfAnOwnerOnlyWhileItRuns() {
        decider.withLeaseTerms().create("orders", 80, 3);
        long id = start(of(OperationKind.DRAIN, 4));
        moveOneAtATime(2);
        decider.run(new Balance(1, Decider.DELAY_MS));
        decider.busy(decider.partitions().stream().map(PartitionState::slot).collect(Collectors.toSet()));
        assertThat(progress(id).toString()).contains("a guarded action or a callback on broker 4 has not ended");
        assertThat(progress(id).getLeftMs()).isNegative();

        decider.fence(4, CauseKind.OPERATOR);

        assertThat(decider.image().work(4).releasingCount()).isPositive();
        assertThat(progress(id).toString()).doesNotContain("has not ended");
    }

    @Test
    void theLastStepsHaveNoEstimate() {
        decider.create("orders", 8, 3);
        long id = start(of(OperationKind.DRAIN, 4));
        moveOneAtATime(2);
        assertThat(progress(id).getLeftMs()).isPositive();

        decider.run(new Balance(100, Decider.DELAY_MS));

        assertThat(progress(id).getLeftMs()).isNegative();
    }

    @Test
    void aStoredTotalWithoutLeadershipsIsExactOnceTheyHaveMoved() {
        decider.create("orders", 80, 3);
        OperationRecord stored = operation(start(of(OperationKind.DRAIN, 4))).toBuilder()
                .setTotal(60)
                .build();
        int done = 0;
        for (int round = 0; round < 80; round++) {
            moveOneAtATime(1);
            int moved = 60 - decider.replicas(4);
            int now = OperationProgress.of(decider.image(), stored, decider.context())
                    .getDone();
            assertThat(now).isBetween(decider.leaders(4) == 0 ? moved : done, moved);
            done = now;
        }
        assertThat(done).isEqualTo(60);
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DECOMMISSION", "DRAIN_LEADERS", "MAINTENANCE"})
    void historyAttributesEveryStepToTheOperation(OperationKind kind) {
        decider.create("orders", 400, 3);
        decider.create("jobs", 12, 1);
        decider.settle();
        long id = start(of(kind, 4).setDurationMs(1000));
        while (progress(id).getDone() < progress(id).getTotal()) {
            assertThat(decider.balance() + decider.run(new AdvanceOperations()) + (decider.agentsWork() ? 1 : 0))
                    .isPositive();
        }
        decider.advance(1000);
        decider.run(new AdvanceOperations());

        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.since(id + 1))
                .extracting(Batch::getCause)
                .isNotEmpty()
                .allSatisfy(cause -> {
                    assertThat(cause.getActor()).isEqualTo("operation " + id);
                    assertThat(cause.getSentence()).doesNotStartWith("Balance");
                });
    }

    @Test
    void aFailedReplicaIsNotFoldedIntoTheDrainOfItsPartition() {
        decider.create("orders", 40, 2);
        decider.settle();
        start(of(OperationKind.DRAIN_LEADERS, 4));
        decider.run(new AdvanceOperations());
        decider.balance();
        var moving = decider.partitions().stream()
                .filter(state -> state.releasing() == 4)
                .findFirst()
                .orElseThrow();
        int standby = Arrays.stream(moving.readyBrokers())
                .filter(id -> id != 4)
                .findFirst()
                .orElseThrow();
        var lost = PartitionRefs.newBuilder()
                .setResourceId(moving.resource().id())
                .addPartitions(moving.partition())
                .build();
        var before = decider.image();

        decider.run(new ReportReady(standby, decider.epoch(standby), List.of(), List.of(lost)));

        assertThat(Attribution.operationOf(before.apply(decider.lastBatch()))).isEmpty();
    }

    @Test
    void aSharedBatchNamesEachOperationAndOtherBatchesNameNone() {
        decider.create("orders", 40, 2);
        long first = start(of(OperationKind.DRAIN, 3));
        long second = start(of(OperationKind.DRAIN, 4));
        decider.balance();
        assertThat(decider.lastBatch().getCause().getActor()).isEqualTo("operation " + first + ", operation " + second);
        decider.settle();

        start(of(OperationKind.MAINTENANCE, 4).setDurationMs(1000));
        decider.join(Decider.record(5));
        decider.balance();
        assertThat(decider.lastBatch().getCause().getActor()).isEqualTo("controller");
        assertThat(decider.sentence()).startsWith("Balance: ");
    }

    @Test
    void aPausedDrainKeepsWhatIsLeftAndACancelledOneGoesBackToEvenness() {
        decider.create("orders", 800, 1);
        long id = start(of(OperationKind.DRAIN, 1));
        decider.balance();
        change(id, OperationAction.PAUSE);
        decider.settle();
        int left = decider.replicas(1);
        assertThat(left).isPositive().isLessThan(200);
        OperationInfo info = OperationProgress.of(decider.image(), operation(id), decider.context());
        assertThat(info.getDone()).isEqualTo(200 - left);
        assertThat(info.getWaitsFor()).contains("muster operations resume " + id);
        change(id, OperationAction.CANCEL);
        decider.settle();
        assertThat(decider.replicas(1)).isEqualTo(200);
        assertRefused(
                decider,
                new ChangeOperation(ChangeOperationRequest.newBuilder()
                        .setId(id)
                        .setAction(OperationAction.RESUME)
                        .build()),
                ErrorCode.FAILED_PRECONDITION,
                "Operation " + id + " has ended",
                "CANCELLED");
    }

    @Test
    void aCordonedBrokerKeepsWhatItHasAndGetsNothingNew() {
        decider.create("orders", 80, 1);
        cordon(2, true);
        decider.create("jobs", 30, 1);
        decider.join(Decider.record(5));
        decider.settle();
        assertThat(decider.replicas(2)).isEqualTo(20);
        assertThat(decider.partitions())
                .allSatisfy(p -> assertThat(p.resource().name().equals("jobs") && p.hasReplica(2))
                        .isFalse());
        decider.kill(3);
        decider.settle();
        assertThat(decider.replicas(2)).isEqualTo(20);
    }

    @Test
    void maintenanceTakesTheLeadershipsAndEndsByItself() {
        decider.create("orders", 80, 2);
        decider.create("jobs", 40, 1);
        int held = decider.replicas(3);
        long id = start(of(OperationKind.MAINTENANCE, 3).setDurationMs(7_200_000));
        decider.settle();
        assertThat(decider.leaders(3)).isZero();
        assertThat(decider.replicas(3)).as("only exclusive work moves").isEqualTo(held - 10);
        decider.kill(3);
        decider.advance(3_600_000);
        decider.settle();
        assertThat(decider.replicas(3)).as("it is expected back").isEqualTo(held - 10);
        decider.join(Decider.record(3, "", 100, "another"));
        decider.settle();
        assertThat(decider.leaders(3)).isZero();
        decider.advance(3_600_000);
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.leaders(3)).isEqualTo(30);
        assertThat(decider.replicas(3)).isEqualTo(held);
    }

    @Test
    void whatOnlyABrokerInMaintenanceCanLeadStaysWithIt() {
        durable("ledger", 8, 1);
        start(of(OperationKind.MAINTENANCE, 1).setDurationMs(1000));
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(2);
        decider.create("orders", 40, 2);
        decider.kill(2);
        decider.kill(3);
        decider.kill(4);
        assertThat(decider.partitions())
                .filteredOn(p -> p.isReady(1))
                .allSatisfy(
                        p -> assertThat(p.leader()).as("nobody else is left").isEqualTo(1));
    }

    @Test
    void aDecommissionedBrokerIsForgottenAndItsLateProcessRefused() {
        decider.create("orders", 60, 2);
        long id = start(of(OperationKind.DECOMMISSION, 4).setReason("old machine"));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.image().broker(4)).isEmpty();
        assertRefused(
                decider,
                new RegisterBroker(Decider.record(4, "", 100, "another"), false),
                ErrorCode.ALREADY_EXISTS,
                "permanently removed from this cluster",
                "storage directory cannot be reused");
        RegisterBroker newMachine = new RegisterBroker(
                Decider.record(4, "", 100, "another").toBuilder()
                        .setDirectoryId("new")
                        .build(),
                false);
        assertRefused(decider, newMachine, ErrorCode.ALREADY_EXISTS, "muster brokers free-id 4");
        decider.run(new FreeBrokerId(FreeBrokerIdRequest.newBuilder().setId(4).build()));
        decider.run(newMachine);
        assertThat(decider.broker(4).isFenced()).isTrue();
    }

    @Test
    void votersThatAreBeingDecommissionedCountAgainstTheNextOne() {
        Voters voters = new Voters(Set.of(1, 2, 3), Set.of(1, 2, 3));
        decider.run(new StartOperation(of(OperationKind.DECOMMISSION, 2).build(), voters));
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.DECOMMISSION, 3).build(), voters),
                ErrorCode.FAILED_PRECONDITION,
                "without the voters on brokers 2, 3, the quorum would lose its majority");
        assertThat(decider.run(new StartOperation(
                                of(OperationKind.DECOMMISSION, 4).build(), voters))
                        .getMessage())
                .doesNotContain("voter");
    }

    @Test
    void aDeadBrokerIsReplacedAtOnceAndItsLastCopiesNeedAWord() {
        decider.create("orders", 60, 2);
        durable("ledger", 8, 1);
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.REMOVE, 4).build()),
                ErrorCode.FAILED_PRECONDITION,
                "not dead");
        decider.kill(4);
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.REMOVE, 4).build()),
                ErrorCode.FAILED_PRECONDITION,
                "no other broker has a ready replica of ledger/",
                "--accept-loss");
        long id = start(of(OperationKind.REMOVE, 4).setAcceptsLoss(true));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.image().broker(4)).isEmpty();
        assertThat(decider.partitions()).allSatisfy(p -> assertThat(p.leader()).isNotEqualTo(PartitionState.NONE));
    }

    @Test
    void deadBrokersAreReplacedBeforeTheDelayAndStayKnown() {
        decider.create("orders", 60, 2);
        durable("ledger", 8, 1);
        decider.settle();
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.REPLACE_NOW, 4).build()),
                ErrorCode.FAILED_PRECONDITION,
                "broker 4 is UNFENCED, not dead",
                "muster brokers drain 4");
        decider.kill(4);
        decider.settle();
        int held = decider.replicas(4);
        int only = (int) decider.partitions().stream()
                .filter(p -> p.resource().name().equals("ledger") && p.hasReplica(4))
                .count();
        assertThat(held).as("the replacement delay runs").isGreaterThan(only);
        assertThat(only).isPositive();

        long id = start(of(OperationKind.REPLACE_NOW, 4));
        decider.settle();

        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(operation(id).getTotal()).isEqualTo(held - only);
        assertThat(decider.replicas(4)).as("data that nobody else has").isEqualTo(only);
        decider.join(Decider.record(4, "", 100, "another"));
        decider.settle();
        assertThat(decider.replicas(4)).as("it gets its share again").isGreaterThan(only + 20);
    }

    @Test
    void aDeadBrokerThatReturnsIsNotReplacedAnyMore() {
        decider.create("orders", 800, 1);
        decider.settle();
        decider.create("pairs", 400, 2);
        decider.settle();
        decider.kill(4);
        long id = start(of(OperationKind.REPLACE_NOW, 4));
        decider.balance();
        assertThat(operation(id).getState()).isEqualTo(OperationState.RUNNING);
        decider.join(Decider.record(4, "", 100, "another"));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.broker(4).isCordoned()).isFalse();

        decider.kill(4);
        decider.settle();
        assertThat(decider.replicas(4)).as("the next absence is waited for").isPositive();
    }

    @Test
    void aReplacementTakesTheSeatsAndNothingElseMoves() {
        decider.create("orders", 80, 2);
        decider.settle();
        Map<Integer, int[]> before = replicas();
        long joined = decider.join(Decider.record(5));
        assertThat(joined).isPositive();
        long id = start(of(OperationKind.REPLACE, 2).setReplacement(5));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.replicas(2)).isZero();
        replicas()
                .forEach((slot, now) -> assertThat(now)
                        .containsExactly(Arrays.stream(before.get(slot))
                                .map(b -> b == 2 ? 5 : b)
                                .toArray()));
        assertThat(decider.leaders(5)).isEqualTo(20);
    }

    @Test
    void aReplacementThatHasWorkAlreadyTakesWhatItCan() {
        decider.create("orders", 80, 2);
        long id = start(of(OperationKind.REPLACE, 2).setReplacement(3));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.replicas(2)).isZero();
        assertThat(decider.partitions())
                .allSatisfy(p -> assertThat(p.replicaCount()).isEqualTo(2));
    }

    /** It was drained, or cordoned when it was new, so that it is empty when it is needed. */
    @Test
    void aCordonedSpareCanReplaceABrokerAndIsThenInUse() {
        decider.join(Decider.record(5));
        decider.create("orders", 80, 4);
        start(of(OperationKind.DRAIN, 5));
        decider.settle();
        long id = start(of(OperationKind.REPLACE, 2).setReplacement(5));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.replicas(5)).isEqualTo(80);
        assertThat(decider.leaders(5)).isEqualTo(20);
        assertThat(decider.broker(5).isCordoned()).isFalse();
        assertThat(decider.broker(2).isCordoned()).isTrue();
    }

    /** Whoever waits for the end of a maintenance's hand-overs stops the broker then. */
    @Test
    void aLeadershipHasMovedWhenItIsReleased() {
        decider.create("orders", 8, 2);
        long id = start(of(OperationKind.MAINTENANCE, 1).setDurationMs(1000));
        decider.run(new AdvanceOperations());
        assertThat(decider.leaders(1)).isZero();
        assertThat(OperationProgress.of(decider.image(), operation(id), decider.context())
                        .getDone())
                .isZero();
        decider.agentsWork();
        assertThat(OperationProgress.of(decider.image(), operation(id), decider.context())
                        .getDone())
                .isEqualTo(2);
    }

    @Test
    void whatMakesNoSenseIsRefusedInOneSentence() {
        decider.create("orders", 8, 3);
        Function<StartOperationRequest.Builder, StartOperation> start = request -> new StartOperation(request.build());
        assertRefused(
                decider,
                start.apply(of(OperationKind.DRAIN)),
                ErrorCode.INVALID_ARGUMENT,
                "at least one broker is required");
        assertRefused(decider, start.apply(of(OperationKind.DRAIN, 9)), ErrorCode.NOT_FOUND, "no broker 9");
        assertRefused(
                decider,
                start.apply(of(OperationKind.DRAIN, 1, 2)),
                ErrorCode.FAILED_PRECONDITION,
                "resource orders has 3 replicas",
                "only 2 other brokers",
                "--as-far-as-possible");
        assertRefused(
                decider,
                start.apply(of(OperationKind.MAINTENANCE, 1).setDurationMs(-5)),
                ErrorCode.INVALID_ARGUMENT,
                "-5 ms");
        assertRefused(
                decider,
                start.apply(of(OperationKind.REPLACE, 1).setReplacement(1)),
                ErrorCode.INVALID_ARGUMENT,
                "cannot replace itself");
        long id = start(of(OperationKind.DRAIN, 1));
        assertRefused(
                decider,
                start.apply(of(OperationKind.MAINTENANCE, 1, 2).setDurationMs(5)),
                ErrorCode.FAILED_PRECONDITION,
                "operation " + id,
                "muster operations cancel " + id);
    }

    @Test
    void whatLeavesSoonIsNoRoomForOthers() {
        decider.create("orders", 12, 3);
        start(of(OperationKind.REPLACE, 3).setReplacement(4));
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.DRAIN, 2).build()),
                ErrorCode.FAILED_PRECONDITION,
                "orders has 3 replicas of each partition, and only 2 other brokers could hold orders/");
    }

    private static Registration onDirectory(int id, String directory) {
        return Decider.record(id, "", 100, "incarnation-of-" + directory).toBuilder()
                .setDirectoryId(directory)
                .build();
    }

    @Test
    void directoriesOfRemovedBrokersStayRefusedThoughTheirIdIsUsedAgain() {
        for (String directory : List.of("second", "third")) {
            start(of(OperationKind.DECOMMISSION, 4));
            decider.settle();
            decider.run(
                    new FreeBrokerId(FreeBrokerIdRequest.newBuilder().setId(4).build()));
            decider.join(onDirectory(4, directory));
        }
        decider.fence(4, CauseKind.SESSION_TIMEOUT);
        for (String directory : List.of("directory-4", "second")) {
            assertRefused(
                    decider,
                    new RegisterBroker(onDirectory(4, directory), false),
                    ErrorCode.ALREADY_EXISTS,
                    "was permanently removed from this cluster");
        }
        decider.run(new RegisterBroker(
                onDirectory(4, "third").toBuilder()
                        .setIncarnation("again")
                        .setStartNumber(2)
                        .build(),
                false));
    }

    @Test
    void dataIsGivenUpOnlyOfABrokerThatOwnsNothing() {
        durable("ledger", 8, 1);
        decider.run(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(4).setFenced(true).build()));
        assertThat(decider.image().work(4).releasingCount()).isPositive();
        start(of(OperationKind.REMOVE, 4).setAcceptsLoss(true));
        decider.run(new AdvanceOperations());
        assertThat(decider.partitions()).noneMatch(p -> p.replica(0) == 4 && p.leader() != PartitionState.NONE);
        decider.run(new LeaseOver(decider.expiredLease(4), "it has run out"));
        decider.settle();
        assertThat(decider.image().broker(4)).isEmpty();
        assertThat(decider.partitions()).allMatch(p -> p.leader() != PartitionState.NONE);
        assertRefused(
                decider,
                new StartOperation(
                        of(OperationKind.DECOMMISSION, 3).setAcceptsLoss(true).build()),
                ErrorCode.INVALID_ARGUMENT,
                "only the removal of dead brokers may lose data");
    }

    @Test
    void cordonedBrokersAreNoRoomForWhatTheyDoNotHold() {
        decider.create("orders", 12, 2);
        cordon(3, true);
        cordon(4, true);
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.DRAIN, 2).build()),
                ErrorCode.FAILED_PRECONDITION,
                "only 1 other broker could hold orders/");
    }

    @Test
    void aDeadBrokerIsReplacedByItsSuccessorHoweverLongThatTakes() {
        decider.create("orders", 30, 2);
        start(of(OperationKind.DRAIN, 4));
        decider.settle();
        Map<Integer, int[]> before = replicas();
        decider.fence(3, CauseKind.SESSION_TIMEOUT);
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(4));
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        replicas()
                .forEach((slot, now) -> assertThat(Arrays.stream(now).boxed().sorted())
                        .containsExactlyElementsOf(Arrays.stream(before.get(slot))
                                .map(broker -> broker == 3 ? 4 : broker)
                                .boxed()
                                .sorted()
                                .toList()));
    }

    @Test
    void aReplacementThatWaitsForItsSuccessorSaysSo() {
        decider.create("orders", 30, 2);
        cordon(4, true);
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(4));
        decider.fence(4, CauseKind.SESSION_TIMEOUT);
        assertThat(OperationProgress.of(decider.image(), operation(id), decider.context())
                        .getWaitsFor())
                .isEqualTo("Waiting for broker 4, the replacement, which is FENCED");
    }

    @Test
    void anOperationThatBeganLongAgoIsKnownWhenItEnds() {
        decider.create("orders", 30, 2);
        long first = start(of(OperationKind.MAINTENANCE, 1).setDurationMs(3_600_000));
        for (int i = 0; i <= Operations.MAX_ENDED; i++) {
            decider.advance(1);
            change(start(of(OperationKind.MAINTENANCE, 2).setDurationMs(60_000)), OperationAction.CANCEL);
        }
        decider.advance(1);
        change(first, OperationAction.CANCEL);
        assertThat(operation(first).getState()).isEqualTo(OperationState.CANCELLED);
    }

    @Test
    void aPausedReplacementKeepsNobodyFromReplacingADeadBroker() {
        decider.create("orders", 30, 2);
        cordon(4, true);
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(4));
        change(id, OperationAction.PAUSE);
        decider.fence(3, CauseKind.SESSION_TIMEOUT);
        decider.advance(Decider.DELAY_MS);
        decider.settle();
        assertThat(decider.replicas(3)).isZero();
    }

    @Test
    void aNewMachineTakesThePlaceThatWaitsForItAndNothingElse() {
        decider.create("orders", 60, 2);
        decider.settle();
        Map<Integer, int[]> before = replicas();
        assertRefused(
                decider,
                new StartOperation(
                        of(OperationKind.REPLACE, 3).setReplacement(7).build()),
                ErrorCode.NOT_FOUND,
                "There is no broker 7");
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(7).setReplacementMayJoinLater(true));
        decider.settle();
        assertThat(OperationProgress.of(decider.image(), operation(id), decider.context())
                        .getWaitsFor())
                .isEqualTo("Waiting for broker 7 to join");
        decider.join(Decider.record(7));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        replicas()
                .forEach((slot, now) -> assertThat(now)
                        .containsExactly(Arrays.stream(before.get(slot))
                                .map(broker -> broker == 3 ? 7 : broker)
                                .toArray()));
    }

    @Test
    void whereEveryBrokerIsNeededTheSuccessorJoinsLater() {
        decider.create("orders", 12, 4);
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(7).setReplacementMayJoinLater(true));
        decider.join(Decider.record(7));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.replicas(7)).isEqualTo(12);
    }

    @Test
    void aReplacementThatJoinsInAnotherRackLeavesTheWorkToAll() {
        decider.create("orders", 12, 2);
        long id = start(of(OperationKind.REPLACE, 3).setReplacement(7).setReplacementMayJoinLater(true));
        decider.join(Decider.record(7, "elsewhere", 100, "incarnation-7"));
        decider.settle();
        assertThat(operation(id).getState()).isEqualTo(OperationState.DONE);
        assertThat(decider.replicas(3)).isZero();
    }

    @Test
    void dataThatNobodyIsReadyForIsNamedBeforeABrokerIsRemoved() {
        durable("ledger", 1, 1);
        int only = decider.partition("ledger", 0).leader();
        decider.fence(only, CauseKind.SESSION_TIMEOUT);
        decider.run(new RegisterBroker(onDirectory(only, "empty"), false)); // its disk was replaced
        assertThat(decider.partition("ledger", 0).readyCount()).isZero();
        assertRefused(
                decider,
                new StartOperation(of(OperationKind.REMOVE, only).build()),
                ErrorCode.FAILED_PRECONDITION,
                "no other broker has a ready replica of ledger/0");
    }
}
