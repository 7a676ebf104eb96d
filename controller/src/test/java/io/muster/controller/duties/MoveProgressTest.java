package io.muster.controller.duties;

import static io.muster.controller.duties.HealingCluster.NEVER;
import static io.muster.log.v1.StateKind.STATE_DURABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class MoveProgressTest {
    private final HealingCluster c = new HealingCluster(4, 40, 2, STATE_DURABLE);

    private void addHungBroker() {
        c.movesMax = 10;
        c.copySeconds = (broker, partition) -> broker == 5 ? NEVER : 1;
        c.start(5);
        c.run(3);
        assertThat(c.count(state -> state.isAdding(5))).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hangs", "throws", "stops advancing"})
    void repairsGetPastABadNewBroker(String fault) {
        addHungBroker();
        c.prepareTimeoutSeconds = fault.equals("stops advancing") ? 30 : 300;
        c.progressSeconds = fault.equals("stops advancing") ? 1 : 0;
        if (fault.equals("throws")) {
            c.failingPrepare.add(5);
        }
        c.kill(1);
        c.run(c.progressSeconds > 0 ? 45 : 22);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
        assertThat(c.copiesStarted).isLessThanOrEqualTo(45);
    }

    @Test
    void aNewControllerFindsTheStalledRepairsAgain() {
        addHungBroker();
        c.kill(1);
        c.run(7);
        c.failOver();
        c.run(20);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aDrainEndsAlthoughHungMovesFillTheBudget(int drained) {
        addHungBroker();
        c.prepareTimeoutSeconds = 10;
        c.drain(drained);
        c.run(25);
        assertThat(c.decider.replicas(drained)).isZero();
    }

    @Test
    void repairsStartBesideSlowBalanceMovesAndReuseTheirCopies() {
        c.movesMax = 10;
        c.progressSeconds = NEVER;
        c.copySeconds = (broker, partition) -> 100;
        c.start(5);
        c.run(3);
        c.kill(1);
        c.run(7);
        assertThat(c.count(state -> state.isRemoving(1))).isEqualTo(10);
        assertThat(c.count(state -> state.isMoving() && state.keeps(1))).isZero();
        c.run(210);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void aLongSilentCopyThatBlocksNothingIsLeftAlone() {
        c.copySeconds = (broker, partition) -> 400;
        c.start(5);
        c.run(405);
        assertThat(c.count(state -> state.isReady(5))).isEqualTo(16);
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void longSilentRepairsAreBegunOnce() {
        c.copySeconds = (broker, partition) -> 100;
        c.kill(1);
        c.run(110);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void aDrainBeginsUnevenCopiesOnce() {
        c.copySeconds = (broker, partition) -> partition % 4 == 0 ? 250 : 1;
        c.drain(1);
        c.run(260);
        assertThat(c.decider.replicas(1)).isZero();
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void eachMissDoublesTheTimeoutUntilTheCopyCompletes() {
        HealingCluster one = new HealingCluster(6, 1, 2, STATE_DURABLE);
        one.prepareTimeoutSeconds = 20;
        one.copySeconds = (broker, partition) -> 100;
        one.kill(one.first().replica(1));
        one.run(5 + 20 + 40 + 80 + 100 + 10);
        assertThat(one.count(PartitionState::isUnderReplicated)).isZero();
        assertThat(one.copiesDiscarded).isEqualTo(3);
    }

    @Test
    void aBalanceMoveWhoseProgressPausesBeyondTheTimeoutCompletes() {
        c.prepareTimeoutSeconds = 30;
        c.copySeconds = (broker, partition) -> 60;
        c.progressSeconds = NEVER;
        c.progressStepSeconds = 45;
        c.start(5);
        c.run(3_000);
        assertThat(c.count(state -> state.isReady(5))).isEqualTo(16);
    }

    @Test
    void aRestartedBrokerHasItsTimeoutToPrepareAlthoughTheReplacementDelayIsShort() {
        c.copySeconds = (broker, partition) -> broker == 1 ? 200 : 1;
        c.kill(1);
        c.start(1);
        c.run(205);
        assertThat(c.copiesStarted).isZero();
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void partialCopiesSurviveAShortAbsenceButNotALongOne() {
        addHungBroker();
        c.kill(5);
        c.run(4);
        c.start(5);
        c.run(10);
        assertThat(c.copiesDiscarded).isZero();
        c.kill(5);
        c.run(6);
        assertThat(c.decider.replicas(5)).isZero();
    }

    @Test
    void aReplacementIsCancelledIfTheOriginalReturnsBeforeTheFirstSample() {
        c.copySeconds = (broker, partition) -> broker == 1 ? 1 : 100;
        c.kill(1);
        c.run(5);
        assertThat(c.count(state -> state.isRemoving(1))).isEqualTo(20);
        c.start(1);
        c.run(5);
        assertThat(c.count(PartitionState::isMoving)).isZero();
    }

    @Test
    void replacementsAreCancelledWhenTheOriginalIsReadyAgain() {
        c.copySeconds = (broker, partition) -> broker == 1 ? 1 : 100;
        c.kill(1);
        c.run(8);
        assertThat(c.count(state -> state.isRemoving(1))).isEqualTo(20);
        c.start(1);
        c.run(5);
        assertThat(c.count(PartitionState::isMoving)).isZero();
        assertThat(c.copiesStarted).isEqualTo(20);
        assertThat(c.count(state -> state.isReady(1))).isEqualTo(20);
    }

    @Test
    void aStalledEligibleTargetCostsNoRecoveredSource() {
        HealingCluster store = HealingCluster.replicated(7, 1, 2);
        store.delayMs = 300_000;
        PartitionState placed = store.first();
        int[] targets =
                IntStream.rangeClosed(1, 7).filter(id -> !placed.hasReplica(id)).toArray();
        store.copySeconds = (id, partition) -> id == targets[1] ? 70 : 1;
        store.decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .addAllReplicas(List.of(placed.leader(), targets[0], targets[1]))
                .build()));
        store.run(3);
        store.lag = (id, seconds) -> id == targets[0] || (placed.hasReplica(id) && seconds < 50)
                ? FollowerLag.newBuilder().setStalledSeconds(seconds)
                : null;
        List.of(placed.replica(1), placed.replica(2), targets[0]).forEach(store::evict);

        store.run(80);

        assertThat(store.first().readyBrokers()).hasSize(3).contains(targets[1]);
    }

    @Test
    void aReplacementIsCancelledOnlyOnce() {
        c.copySeconds = (broker, partition) -> broker == 1 ? 1 : 100;
        c.delayMs = 0;
        c.kill(1);
        c.start(5);
        c.run(3);
        long offset = c.decider.image().nextOffset();

        c.start(1);
        c.run(30);

        assertThat(c.decider.sentencesSince(offset))
                .filteredOn(sentence -> sentence.contains("cancelled"))
                .hasSize(1);
        c.run(300);
        assertThat(c.decider.replicas(5)).isEqualTo(16);
    }

    @Test
    void evennessWaitsWhileTheDataOfADeadBrokerIsCopied() {
        c.copySeconds = (broker, partition) -> 8;
        c.kill(1);
        c.run(7);
        c.start(5);
        c.run(2);
        assertThat(c.count(state -> state.isRemoving(1))).isEqualTo(20);
        assertThat(c.count(state -> state.hasReplica(5))).isZero();
        c.run(20);
        assertThat(c.count(state -> state.isReady(5))).isPositive();
    }

    @Test
    void evennessWaitsWhileAReturnedBrokerCatchesUpWithItsReplacements() {
        c.copySeconds = (broker, partition) -> 8;
        c.kill(1);
        c.run(7);
        c.start(1);
        c.run(3);
        assertThat(c.count(state -> state.isRemoving(1))).isEqualTo(20);
        assertThat(c.count(state -> state.isAdding(1))).isZero();
    }

    @Test
    void aRestartOfTheSourceCancelsNoBalanceMove() {
        addHungBroker();
        c.kill(1);
        c.run(2);
        c.start(1);
        c.run(20);
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void aQuickRestartOfTheSourceCancelsNoBalanceMoveWithoutAReplacementDelay() {
        c.delayMs = 0;
        addHungBroker();
        assertThat(c.count(state -> state.isRemoving(1))).isPositive();
        c.kill(1);
        c.start(1);
        c.run(10);
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void theReturnOfTheSourceDoesNotCancelAMoveToAPinnedBroker() {
        HealingCluster store = new HealingCluster(4, 1, 2, STATE_DURABLE);
        PartitionState placed = store.first();
        int source = placed.replica(1);
        store.copySeconds = (id, partition) -> id == source ? 1 : 40;
        store.kill(source);
        store.run(7);
        List<Integer> pinned =
                List.of(placed.leader(), store.first().brokersIn(store.first().addingMask())[0]);
        store.decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .addAllReplicas(pinned)
                .build()));
        store.run(20);

        store.start(source);
        store.run(25);

        assertThat(store.copiesDiscarded).isZero();
        assertThat(store.first().replicaList()).isEqualTo(pinned);
    }

    @Test
    void aRackWhoseOnlyBrokerIsBadDoesNotBlockRepairs() {
        Decider racks = Decider.cluster(0);
        IntStream.rangeClosed(1, 3)
                .forEach(id -> racks.join(Decider.record(id, id == 1 ? "a" : "b", 100, "first-" + id)));
        HealingCluster cluster = new HealingCluster(racks, 6, 2, STATE_DURABLE);
        cluster.failingPrepare.add(1);
        cluster.run(40);
        assertThat(cluster.count(state -> state.isReady(2) && state.isReady(3))).isEqualTo(6);

        cluster.failingPrepare.clear();
        cluster.run(90);
        assertThat(cluster.count(state -> state.isReady(1))).isEqualTo(6);
    }

    @Test
    void colocatedPartitionsAreRepairedToo() {
        c.colocate();
        c.copySeconds = (broker, partition) -> broker == 5 ? NEVER : 1;
        c.start(5);
        c.run(3);
        c.kill(1);
        c.run(40);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void aFencingHoldStartsNoCopyAndDiscardsNone() {
        addHungBroker();
        c.decider.hold(new FencingHold("3 of 5 brokers", Set.of(), Set.of(), true));
        c.kill(1);
        c.kill(5);
        c.run(20);
        assertThat(c.copiesStarted).isEqualTo(10);
        assertThat(c.copiesDiscarded).isZero();

        c.decider.hold(FencingHold.NONE);
        c.run(6);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void repairsGetPastSeveralHungNewBrokers() {
        c.copySeconds = (broker, partition) -> broker >= 5 ? NEVER : 1;
        IntStream.rangeClosed(5, 8).forEach(c::start);
        c.prepareTimeoutSeconds = 20;
        c.kill(1);
        c.run(75);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void aColocatedRepairLeavesTheBrokerOfItsAnchorIfItHangsThere() {
        HealingCluster one = new HealingCluster(4, 1, 2, STATE_DURABLE);
        one.colocate();
        one.hangsInPrepare = (broker, state) ->
                state.resource().name().equals("index") && one.first().hasReplica(broker);
        one.prepareTimeoutSeconds = 10;
        one.kill(one.first().replica(1));
        one.run(25);
        assertThat(one.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void anUncleanElectionIsNoProgressOfTheOtherCopiesOnItsBroker() {
        HealingCluster c = new HealingCluster(4, 12, 2, STATE_DURABLE);
        c.decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(true))
                .build()));
        int hung = c.first().replica(1);
        c.hangsInPrepare = (broker, state) -> broker == hung;
        c.throwsInPrepare = (broker, state) -> state.partition() == 0;
        c.prepareTimeoutSeconds = 30;
        c.kill(hung);
        c.start(hung);

        c.run(60);

        assertThat(c.leaders).filteredOn(id -> id == hung).hasSizeGreaterThan(2);
        assertThat(c.count(state -> state.partition() > 0 && state.readyCount() < 2))
                .isZero();
    }

    @Test
    void theCopiesOfAPausedResourceAreProgressForThoseQueuedBehindThem() {
        HealingCluster c = new HealingCluster(4, 48, 2, STATE_DURABLE);
        c.decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("served")
                .setPartitions(8)
                .setReplicas(2)
                .setStateKind(STATE_DURABLE)
                .build()));
        c.run(10);
        c.decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setPaused(true)
                .build()));
        c.run(5);
        Map<Integer, Long> freeMs = new HashMap<>();
        Map<ReplicaId, Long> doneMs = new HashMap<>();
        c.hangsInPrepare = (broker, state) -> c.decider.wallMs()
                < doneMs.computeIfAbsent(
                        new ReplicaId(state.slot(), broker),
                        id -> freeMs.merge(
                                broker, c.decider.wallMs() + 10_000, (old, own) -> Math.max(old + 10_000, own)));
        c.prepareTimeoutSeconds = 30;

        c.drain(4);
        c.run(300);

        assertThat(c.count(state -> state.hasReplica(4))).isZero();
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void aColocatedRepairUsesAnAvoidedBrokerAsALastResort() {
        HealingCluster three = new HealingCluster(3, 6, 2, STATE_DURABLE);
        three.colocate();
        three.failingLead.add(3);
        three.run(3);
        three.failingLead.clear();
        three.kill(1);
        three.run(15);
        assertThat(three.count(PartitionState::isUnderReplicated)).isZero();
    }

    @Test
    void copiesThatReportProgressRarelyComplete() {
        c.copySeconds = (broker, partition) -> 100;
        c.progressSeconds = NEVER;
        c.progressStepSeconds = 45;
        c.start(5);
        c.run(320);
        assertThat(c.count(state -> state.isReady(5))).isEqualTo(16);
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void aRepairThatOthersOvertakeIsRedirectedOnlyOnce() {
        c.copySeconds = (broker, partition) -> broker == 2 ? 6 : 25;
        c.kill(1);
        c.run(45);
        assertThat(c.count(PartitionState::isUnderReplicated)).isZero();
        assertThat(c.copiesDiscarded).isBetween(1, 14); // those that did not begin on broker 2
    }

    @Test
    void aPartitionThatNoBrokerCanCopyCountsAgainstOneBroker() {
        HealingCluster one = new HealingCluster(6, 1, 2, STATE_DURABLE);
        one.throwsInPrepare = (broker, state) -> state.isAdding(broker);
        one.kill(one.first().replica(1));
        one.run(65);
        assertThat(one.copiesStarted).isEqualTo(3);
        assertThat(one.recentFailures().trust()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hung target", "dead target", "other replica"})
    void aReplaceOperationDoesNotWaitForHungBalanceMoves(String replaced) {
        addHungBroker();
        c.prepareTimeoutSeconds = 10;
        int old = replaced.equals("other replica") ? 1 : 5;
        if (replaced.equals("dead target")) {
            c.kill(5);
        }
        c.start(6);
        c.decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.REPLACE)
                .addBrokers(old)
                .setReplacement(6)
                .build()));
        c.run(30);
        assertThat(c.decider.image().operations().open()).isEmpty();
        assertThat(c.decider.replicas(old)).isZero();
    }

    @Test
    void leadersAreDrainedWhileTheirMovesWaitForAFencedTarget() {
        c.delayMs = 300_000;
        addHungBroker();
        c.kill(5);
        c.decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN_LEADERS)
                .addBrokers(1)
                .build()));
        c.run(5);
        assertThat(c.decider.leaders(1)).isZero();
        assertThat(c.copiesDiscarded).isZero();
    }

    @Test
    void deletingAResourceClearsItsSetbacks() {
        addHungBroker();
        c.failingPrepare.add(5);
        c.failingLead.add(2);
        c.run(5);
        assertThat(c.recentFailures().stalls()).isNotEmpty();
        c.decider.release("orders");
        c.decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("orders").build()));
        c.run(1);
        assertThat(c.recentFailures().stalls()).isEmpty();
        assertThat(c.recentFailures().leads()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lags", "lags with the source", "dies"})
    void aTargetThatFailsAfterItsCopyIsReplaced(String fault) {
        HealingCluster store = HealingCluster.replicated(7, 1, 3);
        PartitionState placed = store.first();
        int source = placed.replica(2);
        int target = IntStream.rangeClosed(1, 7)
                .filter(id -> !placed.hasReplica(id))
                .findFirst()
                .orElseThrow();
        store.decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource("orders")
                .addAllReplicas(List.of(placed.replica(0), placed.replica(1), target))
                .build()));
        store.kill(placed.replica(1));
        store.run(3);
        Set<Integer> faulty = fault.endsWith("source") ? Set.of(source, target) : Set.of(target);
        store.lag =
                (id, seconds) -> faulty.contains(id) ? FollowerLag.newBuilder().setStalledSeconds(seconds) : null;
        faulty.forEach(fault.equals("dies") ? store::kill : store::evict);
        assertThat(store.first()).matches(state -> state.isAdding(target) && state.isComplete(target));

        store.run(120);

        assertThat(store.first().readyBrokers()).hasSize(3).doesNotContain(target);
        assertThat(store.first().replicas()).doesNotContain(placed.replica(1));
    }
}
