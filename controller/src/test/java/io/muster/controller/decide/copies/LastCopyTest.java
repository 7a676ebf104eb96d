package io.muster.controller.decide.copies;

import static io.muster.controller.decide.Refusals.assertRefused;
import static io.muster.controller.decide.copies.DurableCluster.unclean;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.GrowResource;
import io.muster.controller.explain.BlockedPartitions;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Invariant 15, case by case. */
class LastCopyTest {
    private static DurableCluster placedOn(Integer... brokers) {
        DurableCluster cluster = new DurableCluster(4, 1, brokers.length);
        cluster.reassign(0, brokers);
        cluster.decider.settle();
        assertThat(cluster.at(0).leader()).isEqualTo(brokers[0]);
        return cluster;
    }

    @Test
    void theTargetOfAMoveThatHasTheLastCopyStaysWhenItIsFenced() {
        DurableCluster c = placedOn(2, 3);
        c.reassign(0, 4, 1);
        c.ready(4, 0, c.at(0).leaderEpoch());
        c.kill(3, 2);
        assertThat(c.at(0).leader()).isEqualTo(4);

        c.kill(4);
        c.decider.balance();
        assertThat(c.at(0).readyBrokers()).containsExactly(4);

        c.unfence(4);
        assertThat(c.at(0).leader()).isEqualTo(4);
    }

    /** Broker 2 led, and broker 3 dies before the lease of broker 2 is over. */
    private static DurableCluster bothDieWithinALease() {
        DurableCluster c = placedOn(2, 3);
        FakeReports reports = new FakeReports(c);
        for (int id : List.of(2, 3)) {
            reports.silent.add(id);
            c.decider.fence(id, CauseKind.PROOF_OF_DEATH);
        }
        for (int id : List.of(2, 3)) {
            c.decider.run(new LeaseOver(c.decider.expiredLease(id), "it was not renewed"));
        }
        reports.silent.clear();
        return c;
    }

    @Test
    void aDeadLeaderLeadsAgainIfItsSuccessorDiedDuringItsLease() {
        DurableCluster c = bothDieWithinALease();

        c.restart(2);

        assertThat(c.at(0).leader()).isEqualTo(2);
        assertThat(c.at(0).readyBrokers()).containsExactly(2);
    }

    @Test
    void aDeadLeaderThatReturnsWithABlankDiskWaitsForTheOtherCopy() {
        DurableCluster c = bothDieWithinALease();

        c.startBlank(2);
        assertThat(c.at(0).leader()).isEqualTo(NONE);

        c.restart(3);
        assertThat(c.at(0).leader()).isEqualTo(3);
        assertThat(c.at(0).readyBrokers()).containsExactly(3);
    }

    @Test
    void aFencedLeaderThatStillRespondsDoesNotDisplaceACompleteFollower() {
        DurableCluster c = placedOn(2, 3);
        FakeReports reports = new FakeReports(c);
        c.decider.fence(2, CauseKind.PROOF_OF_DEATH);
        for (int id : List.of(3, 2)) {
            reports.silent.add(id);
            c.kill(id);
        }
        reports.silent.remove(3);

        c.restart(3);

        assertThat(c.at(0).leader()).isEqualTo(3);
    }

    @Test
    void aPausedMoveToADeadLeaderKeepsItsSourcesUntilThatReturns() {
        DurableCluster c = placedOn(3, 1);
        c.reassign(0, 2, 4);
        c.ready(2, 0, c.at(0).leaderEpoch());
        c.kill(3, 1);
        c.restart(3);
        c.restart(1);
        List.of(3, 1).forEach(id -> c.ready(id, 0, c.at(0).leaderEpoch()));
        assertThat(c.at(0).leader()).isEqualTo(2);

        c.decider.fence(2, CauseKind.PROOF_OF_DEATH);
        c.ready(4, 0, c.at(0).leaderEpoch());
        c.pause(true);
        c.decider.run(new LeaseOver(c.decider.expiredLease(2), "it was not renewed"));
        c.decider.balance();
        assertThat(c.at(0).replicas()).contains(3, 1, 4);

        c.restart(2);
        c.decider.settle();
        assertThat(c.at(0).isMoving()).isFalse();
    }

    @Test
    void aDeadLeaderIsNoLongerReadyOnceItsSuccessorLeads() {
        DurableCluster c = placedOn(2, 3);
        c.kill(2, 3);

        c.restart(2);

        assertThat(c.at(0).leader()).isEqualTo(NONE);
        assertThat(c.at(0).readyBrokers()).containsExactly(3);
    }

    @Test
    void theTargetOfAMoveThatHadTheLastCopyStaysWhileItsFilesAreMissing() {
        DurableCluster c = placedOn(2);
        c.kill(2);
        PartitionState leaderless =
                c.at(0).edit().addReplica(4).removing(2, true).build();
        List<PartitionState> remembered = List.of(
                leaderless.edit().missing(4, true).build(),
                leaderless.edit().unflushed(4, true).build(),
                leaderless.edit().target(4).build());

        assertThat(mayDropTarget(c, leaderless)).isTrue();
        assertThat(remembered).noneMatch(state -> mayDropTarget(c, state));
    }

    @Test
    void aReplicaThatMustNotBeDroppedIsStillRememberedAsComplete() {
        DurableCluster c = placedOn(2);
        PartitionState leaderless =
                c.at(0).edit().addReplica(4).leader(PartitionState.NONE).build();
        MetadataImage image = c.decider.image();
        FakeReports reports = new FakeReports(c);
        reports.silent.add(2);

        for (PartitionState before : List.of(
                leaderless.edit().missing(4, true).build(),
                leaderless.edit().unflushed(4, true).build(),
                leaderless.edit().target(4).build())) {
            PartitionState dropped = before.edit().dropReplica(4).build();
            PartitionState after = LastCopy.protect(image, c.decider.context().evidence(), before, dropped);

            assertThat(LastComplete.of(image, after).contains(4)).isTrue();
            assertThat(LastComplete.of(image, after)).isEqualTo(LastComplete.of(image, before));
        }
    }

    @Test
    void noReplicaIsDroppedWhileNoneIsReady() {
        DurableCluster c = placedOn(1, 2);
        c.allowUncleanElections();
        c.kill(2, 1);
        PartitionState before = c.at(0)
                .edit()
                .ready(1, false)
                .ready(2, false)
                .adding(1, true)
                .adding(2, true)
                .build();

        PartitionState after = LastCopy.protect(
                c.decider.image(),
                Evidence.ASSUMED,
                before,
                before.edit().dropReplica(1).build());

        assertThat(after.replicas()).containsExactlyInAnyOrder(1, 2);
    }

    private static boolean mayDropTarget(DurableCluster c, PartitionState state) {
        PartitionState cancelled = state.edit().dropReplica(4).build();
        return LastCopy.allowsDrops(c.decider.image(), Evidence.ASSUMED, state, cancelled);
    }

    @Test
    void theLastReadyReplicaKeepsThePartitionWhileItsPrepareFails() {
        DurableCluster c = placedOn(1, 2);
        c.kill(2, 1);
        c.restart(1);
        c.restart(2);

        assertThat(c.prepareFails(1, 0)).isFalse();

        assertThat(c.at(0).leader()).isEqualTo(1);
        assertThat(c.at(0).readyBrokers()).containsExactly(1);
    }

    @Test
    void aResourceThatAllowsUncleanElectionsLeavesALastReplicaWhosePrepareFails() {
        DurableCluster c = placedOn(1, 2);
        c.allowUncleanElections();
        c.kill(2);
        c.restart(2);

        c.prepareFails(1, 0);
        long offset = c.decider.image().nextOffset();
        c.decider.agentsWork();

        assertThat(c.at(0).leader()).isEqualTo(2);
        assertThat(c.decider.sentencesSince(offset).get(0)).contains("unclean election of d/0");
    }

    @Test
    void aReplicaThatWasPreparedUnderAnEarlierLeaderDoesNotBecomeReady() {
        DurableCluster c = placedOn(1, 2, 3);
        c.kill(3);
        c.restart(3);
        long earlier = c.at(0).leaderEpoch();
        c.kill(1);

        assertThat(c.ready(3, 0, earlier)).isFalse();
        assertThat(c.ready(3, 0, c.at(0).leaderEpoch())).isTrue();
    }

    @Test
    void aReportThatWaitedWhileItsReplicaWasRemovedOrItsBrokerWasFencedIsIgnored() {
        DurableCluster c = placedOn(1, 2);
        long beforeRemoval = c.decider.image().nextOffset();
        c.reassign(0, 1, 3);
        c.decider.settle();
        c.reassign(0, 1, 2);
        assertThat(c.ready(2, c.refs(0).setAppliedOffset(beforeRemoval))).isFalse();
        assertThat(c.ready(2, c.refs(0).setAppliedOffset(c.decider.image().nextOffset())))
                .isTrue();

        long beforeFence = c.decider.image().nextOffset();
        c.kill(2);
        c.unfence(2);
        assertThat(c.ready(2, c.refs(0).setAppliedOffset(beforeFence))).isFalse();
        assertThat(c.ready(2, c.refs(0).setAppliedOffset(c.decider.image().nextOffset())))
                .isTrue();
    }

    @Test
    void aRepeatedReportIsIgnoredIfItsReplicaHasLeftTheReadySetSince() {
        DurableCluster c = placedOn(1, 2);
        long whileReady = c.decider.image().nextOffset();
        c.decider.run(new ReportReady(
                2, c.decider.epoch(2), List.of(), List.of(c.refs(0).build())));

        assertThat(c.ready(2, c.refs(0).setAppliedOffset(whileReady))).isFalse();
        assertThat(c.ready(2, c.refs(0).setAppliedOffset(c.decider.image().nextOffset())))
                .isTrue();
    }

    @Test
    void aControllerThatHasLoadedASnapshotIgnoresReportsFromBeforeIt() {
        DurableCluster c = placedOn(1, 2);
        c.reassign(0, 1, 3);
        long beforeRemoval = c.decider.image().nextOffset();
        c.reassign(0, 1, 2);
        c.reassign(0, 1, 3);

        c.decider = Decider.from(c.decider.reloaded(), c.decider.wallMs(), PieceLimits.BYTES);

        assertThat(c.ready(3, c.refs(0).setAppliedOffset(beforeRemoval))).isFalse();
        assertThat(c.ready(3, c.refs(0).setAppliedOffset(c.decider.image().nextOffset())))
                .isTrue();
    }

    @Test
    void aReplicaWithNothingToCopyFromDoesNotBecomeReady() {
        DurableCluster c = placedOn(1, 2);
        c.kill(2, 1);
        c.restart(2);

        assertThat(c.ready(2, 0, c.at(0).leaderEpoch())).isFalse();
    }

    @Test
    void aPausedPartitionStillMovesWhileAReadyReplicaRuns() {
        DurableCluster c = placedOn(1, 2);
        c.pause(true);
        c.decider.settle();

        c.reassign(0, 3, 4);
        c.decider.settle();

        assertThat(c.at(0).readyBrokers()).containsExactly(3, 4);
    }

    private static DurableCluster afterTheLastDiskWasReplaced() {
        DurableCluster c = placedOn(1, 2, 3);
        c.kill(2, 3, 1);
        c.startBlank(1);
        c.restart(2);
        c.restart(3);
        c.decider.settle();
        return c;
    }

    @Test
    void anEmptyReadySetWaitsForAnOperatorWhoMayNameTheBroker() {
        DurableCluster c = afterTheLastDiskWasReplaced();
        assertThat(c.at(0).leader()).isEqualTo(NONE);
        assertThat(c.at(0).replicas()).containsExactlyInAnyOrder(1, 2, 3);
        assertRefused(
                c.decider,
                new ElectLeader(unclean(0).setUnclean(false).build()),
                ErrorCode.FAILED_PRECONDITION,
                "'muster partitions elect d/0 --unclean --to BROKER'");
        c.pause(true);
        assertRefused(c.decider, new ElectLeader(unclean(0).setTo(3).build()), ErrorCode.FAILED_PRECONDITION, "paused");
        c.pause(false);

        c.elect(unclean(0).setTo(3));

        assertThat(c.at(0).leader()).isEqualTo(3);
        assertThat(c.decider.sentence())
                .isEqualTo("Broker 3 leads d/0 by an unclean election: data stored only on other brokers is lost");
        c.decider.settle();
        assertThat(c.at(0).readyBrokers()).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void anUncleanElectionAvoidsTheBlankDisk() {
        DurableCluster byOperator = afterTheLastDiskWasReplaced();
        byOperator.elect(unclean(0));
        assertThat(byOperator.at(0).leader()).isIn(2, 3);

        DurableCluster byPolicy = afterTheLastDiskWasReplaced();
        byPolicy.allowUncleanElections();
        byPolicy.decider.balance();
        assertThat(byPolicy.at(0).leader()).isIn(2, 3);
        assertThat(byPolicy.decider.sentence()).contains("unclean election of d/0");
    }

    @Test
    void anUncleanElectionPrefersAStaleCopyOnACordonedBrokerToAnEmptyBroker() {
        List<Consumer<DurableCluster>> elections = List.of(
                c -> c.elect(unclean(0)),
                c -> c.start(OperationKind.REMOVE, 1, true),
                DurableCluster::allowUncleanElections);
        for (Consumer<DurableCluster> election : elections) {
            DurableCluster c = placedOn(1, 2);
            c.decider.run(new SetCordon(SetBrokerCordonRequest.newBuilder()
                    .setId(2)
                    .setCordoned(true)
                    .build()));
            c.kill(2, 1);
            c.restart(2);

            election.accept(c);
            c.decider.run(new AdvanceOperations());
            c.decider.balance();

            assertThat(c.at(0).leader()).isEqualTo(2);
        }
    }

    @Test
    void anOperatorReplacesAMoveWhoseTargetIsNotReady() {
        DurableCluster c = placedOn(1, 2);
        c.reassign(0, 1, 3);
        c.kill(2);

        c.reassign(0, 1, 4);

        assertThat(c.at(0).replicas()).containsExactly(1, 2, 4);
        c.ready(4, 0, c.at(0).leaderEpoch());
        assertThat(c.at(0).replicas()).containsExactly(1, 4);
    }

    @Test
    void aMoveIsNotReplacedOnceANewReplicaIsReady() {
        DurableCluster c = placedOn(1, 2);
        c.reassign(0, 3, 4);
        c.ready(3, 0, c.at(0).leaderEpoch());

        assertThatThrownBy(() -> c.reassign(0, 1, 2)).hasMessageContaining("a move is in progress");
    }

    @Test
    void afterARestoreAReassignmentMayNameABrokerThatIsBeingDrained() {
        DurableCluster c = placedOn(1);
        c.start(OperationKind.DRAIN, 3, false);
        c.restore(c.decider.image());
        c.unfence(3);
        new FakeReports(c).has(Presence.STORED, 3);

        c.reassign(0, 3);

        assertThat(c.at(0).readyBrokers()).containsExactly(3);
    }

    @Test
    void anUncleanElectionAlsoAvoidsTheBlankDiskOfAFollower() {
        DurableCluster c = placedOn(1, 2, 3);
        c.kill(2, 3, 1);
        c.startBlank(2);
        c.restart(3);

        c.elect(unclean(0));

        assertThat(c.at(0).leader()).isEqualTo(3);
    }

    @Test
    void brokersThatWereFencedTogetherLeaveTheReadySetWhenOneOfThemLeadsAgain() {
        DurableCluster c = new DurableCluster(3, 300, 3);
        c.decider.pieceBytes(200);
        List<Command<Boolean>> rests = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            rests.add(c.decider.runOnePiece(
                    new FenceBroker(id, c.decider.epoch(id), CauseKind.PROOF_OF_DEATH, "it is dead")));
        }
        rests.forEach(c.decider::run);
        for (int id = 1; id <= 3; id++) {
            c.decider.run(new LeaseOver(c.decider.expiredLease(id), "it was not renewed"));
        }
        assertThat(c.decider.partitions()).anyMatch(state -> state.readyCount() > 1);

        c.unfence(2);

        assertThat(c.decider.partitions())
                .filteredOn(state -> state.leader() == 2)
                .isNotEmpty()
                .allMatch(state -> state.readyCount() == 1);
    }

    @Test
    void balanceGoesOnWhenOnlyTheFencedTargetOfAMoveIsLeft() {
        DurableCluster c = placedOn(1);
        c.reassign(0, 2);
        c.kill(1, 2);
        c.startBlank(1);
        c.allowUncleanElections();

        c.decider.balance();

        assertThat(c.at(0).replicas()).containsExactly(2);
    }

    @Test
    void aBlankReplicaKeepsItsPlaceWhenItsBrokerRegisters() {
        DurableCluster c = placedOn(1, 2);
        c.kill(2, 1);
        c.allowUncleanElections();

        c.startBlank(1);

        assertThat(c.at(0).replicas()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aRemovalThatAcceptsTheLossRecordsAnUncleanElection() {
        DurableCluster c = placedOn(1);
        c.kill(1);
        c.start(OperationKind.REMOVE, 1, true);

        c.decider.run(new AdvanceOperations());

        assertThat(c.decider.sentence()).contains("unclean election of d/0");
        c.decider.settle();
        assertThat(c.decider.image().broker(1)).isEmpty();
        assertThat(c.at(0).leader()).isNotEqualTo(NONE);
    }

    @Test
    void severalPartitionsAreElectedTogetherOrNotAtAll() {
        DurableCluster c = new DurableCluster(4, 8, 2);
        c.kill(1, 2, 3, 4);
        c.restart(1);
        List<Integer> withStaleCopy = c.decider.partitions().stream()
                .filter(state -> state.hasReplica(1))
                .map(PartitionState::partition)
                .toList();
        assertThat(withStaleCopy).hasSize(4);
        assertRefused(
                c.decider,
                new ElectLeader(unclean(-1).addPartitions(0).addPartitions(8).build()),
                ErrorCode.NOT_FOUND,
                "no partition d/8");
        assertRefused(
                c.decider, new ElectLeader(unclean(0).setTo(2).build()), ErrorCode.FAILED_PRECONDITION, "broker 2");
        assertRefused(c.decider, new ElectLeader(unclean(0).setTo(9).build()), ErrorCode.NOT_FOUND, "9");
        assertRefused(
                c.decider,
                new ElectLeader(unclean(0).setTo(1).setUnclean(false).build()),
                ErrorCode.INVALID_ARGUMENT,
                "'muster partitions move'");

        assertThat(c.elect(unclean(-1).setAllPartitions(true).setTo(1)))
                .contains("4 partitions not changed", "broker 1 has no replica of it");
        assertThat(withStaleCopy).allMatch(p -> c.at(p).leader() == 1);

        c.elect(unclean(-1).setAllPartitions(true));
        assertThat(c.decider.leaders(1)).isEqualTo(8);
        assertThat(c.elect(unclean(-1).setAllPartitions(true)))
                .isEqualTo("No partition of d needs an unclean election");
    }

    @Test
    void movesWithoutASourceHoldNoBudgetAndAreExplained() {
        DurableCluster c = new DurableCluster(5, 200, 2);
        c.kill(2);
        c.decider.advance(Decider.DELAY_MS);
        c.decider.balance(); // these moves lose their source
        c.kill(3, 4);
        c.decider.advance(Decider.DELAY_MS);
        assertThat(c.decider.partitions().stream().filter(s -> s.isMoving() && s.leader() == NONE))
                .hasSizeGreaterThan(5);

        for (int round = 0; round < 200; round++) {
            c.decider.run(new Balance(5, Decider.DELAY_MS));
            c.decider.agentsWork();
        }

        assertThat(c.decider.partitions())
                .filteredOn(state -> state.leader() != NONE)
                .isNotEmpty()
                .allMatch(state -> state.readyCount() == 2);
        assertThat(BlockedPartitions.describe(c.decider.image(), RecentFailures.NONE))
                .singleElement()
                .asString()
                .contains(" more: only broker ", "start that broker");
    }

    @Test
    void movesToABrokerThatCannotPrepareThemDoNotBlockRepairs() {
        DurableCluster c = new DurableCluster(4, 60, 2);
        RecentFailures recentFailures = RecentFailures.NONE;
        c.decider.join(Decider.record(5));
        c.decider.run(new Balance(5, Decider.DELAY_MS));
        c.kill(1);
        c.decider.advance(Decider.DELAY_MS);

        for (int round = 0; round < 50; round++) {
            for (PartitionState state : c.decider.partitions()) {
                IntStream.of(2, 3, 4).forEach(id -> c.ready(id, state.partition(), state.leaderEpoch()));
            }
            recentFailures = c.decider.stall(c.decider.partitions().stream()
                    .filter(state -> state.isAdding(5))
                    .map(state -> new ReplicaId(state.slot(), 5))
                    .collect(Collectors.toSet()));
            c.decider.run(new Balance(5, Decider.DELAY_MS));
        }

        assertThat(c.decider.partitions())
                .filteredOn(state -> !state.hasReplica(5))
                .allMatch(state -> state.readyCount() == 2);
        assertThat(c.decider.replicas(5)).isBetween(5, 10);
        assertThat(BlockedPartitions.describe(c.decider.image(), recentFailures))
                .singleElement()
                .asString()
                .contains("on broker 5 makes no progress");
        assertThat(MoveBudget.used(c.decider.image(), recentFailures))
                .isEqualTo(MoveBudget.used(c.decider.image(), RecentFailures.NONE)
                        - recentFailures.stalls().size());
    }

    @Test
    void movesOfPausedPartitionsDoNotBlockRepairs() {
        DurableCluster c = new DurableCluster(4, 40, 2);
        c.decider.create("jobs", 8, 2);
        c.pause(true);
        c.decider.settle();
        c.kill(1);
        c.decider.advance(Decider.DELAY_MS);

        for (int round = 0; round < 5; round++) {
            c.decider.run(new Balance(5, Decider.DELAY_MS));
        }

        assertThat(c.decider.partitions().stream().filter(PartitionState::isMoving))
                .filteredOn(state -> state.resource().name().equals("jobs"))
                .hasSize(4);
        assertThat(c.decider.image().sets().unsettledCount()).isLessThanOrEqualTo(10);
    }

    @Test
    void restoredMetadataMovesAndDropsNothing() {
        DurableCluster c = placedOn(1, 2);
        c.reassign(0, 3, 2);
        c.reassign(0); // unpins it
        c.restore(c.decider.image());
        PartitionState restored = c.at(0);
        c.restart(2);
        c.unfence(3);
        c.unfence(4);
        c.alter(AlterResourceRequest.newBuilder().setReplicas(1));
        c.start(OperationKind.DRAIN, 2, false);
        c.unfence(1);
        c.start(OperationKind.DECOMMISSION, 4, false);
        c.decider.advance(Decider.DELAY_MS);

        c.decider.settle();

        assertThat(c.at(0)).isEqualTo(restored);
        MetadataImage image = c.decider.image();
        for (int broker : List.of(2, 4)) {
            OperationRecord open = image.operations().openOn(broker).orElseThrow();
            assertThat(OperationProgress.of(image, open, c.decider.context()).getWaitsFor())
                    .contains("restored or recovered", "'muster resources resume d'");
        }
    }

    @Test
    void aPartitionThatIsAddedAfterARestoreIsLedAtOnce() {
        DurableCluster c = placedOn(1, 2);
        c.restore(c.decider.image());
        IntStream.of(1, 2, 3, 4).forEach(c::unfence);
        IntStream.of(1, 2, 3, 4)
                .forEach(id -> c.decider.run(new RecordInventory(id, c.decider.epoch(id), List.of(), false)));
        c.pause(false);
        c.decider.balance();

        c.alter(AlterResourceRequest.newBuilder().setPartitions(3).setAcceptRemap(true));

        assertThat(c.decider.partitions()).hasSize(3).allMatch(state -> state.leader() != NONE);
    }

    @Test
    void partitionsWhoseCreationEndedAfterTheBackupWaitForTheOperatorToo() {
        DurableCluster c = placedOn(1, 2);
        c.decider.pieceBytes(64);
        assertThat(c.decider.runOnePiece(AlterResource.of(AlterResourceRequest.newBuilder()
                        .setName("d")
                        .setPartitions(100)
                        .setAcceptRemap(true)
                        .build())))
                .isNotNull();
        c.restore(c.decider.image());
        IntStream.of(1, 2, 3, 4).forEach(c::unfence);
        IntStream.of(1, 2, 3, 4)
                .forEach(id -> c.decider.run(new RecordInventory(id, c.decider.epoch(id), List.of(), false)));

        c.decider.run(new GrowResource(c.at(0).resource().id()));

        assertThat(c.decider.partitions())
                .hasSize(100)
                .allMatch(state -> Blocker.of(c.decider.image(), state) == Blocker.UNCONFIRMED);
        c.elect(unclean(99).setTo(3));
        c.pause(false);
        c.decider.balance();
        assertThat(c.at(99).leader()).isEqualTo(3);
        assertThat(c.decider.partitions()).allMatch(state -> state.leader() != NONE);
    }

    @Test
    void theFirstLeaderAfterARestoreIsTheOnlyReadyReplica() {
        DurableCluster c = placedOn(1, 2);
        c.restore(c.decider.image());
        c.unfence(1);
        c.pause(false);
        c.decider.balance();
        assertThat(c.at(0).leader()).isEqualTo(1);

        c.kill(1);
        c.unfence(2);

        assertThat(c.at(0).leader())
                .as("broker 2 has missed the writes of broker 1")
                .isEqualTo(NONE);
    }

    @Test
    void afterARestoreTheFirstReassignedBrokerHasTheDataAndABulkElectionLeavesThat() {
        DurableCluster c = placedOn(1, 2);
        c.restore(c.decider.image());
        c.unfence(2);
        c.unfence(4);
        new FakeReports(c).has(Presence.STORED, 4);

        c.reassign(0, 4, 2);
        assertRefused(
                c.decider,
                new ElectLeader(unclean(-1).setAllPartitions(true).setTo(2).build()),
                ErrorCode.FAILED_PRECONDITION,
                "recorded on another broker");

        assertThat(c.at(0).readyBrokers()).containsExactly(4);
    }

    @Test
    void afterARestoreTheDataMayBeOnABrokerThatIsBeingDrained() {
        DurableCluster c = placedOn(1);
        c.start(OperationKind.DRAIN, 3, false);
        c.restore(c.decider.image());
        c.unfence(2);
        c.unfence(3);

        c.elect(unclean(0).setTo(3));
        c.pause(false);
        c.decider.settle();

        assertThat(c.at(0).replicas()).containsExactly(2);
        assertThat(c.at(0).leader()).isEqualTo(2);
    }

    @Test
    void afterARestoreAnOperatorSaysWhereTheDataIs() {
        DurableCluster c = placedOn(2);
        MetadataImage backup = c.decider.image();
        List<Runnable> ways =
                List.of(() -> c.reassign(0, 3), () -> c.elect(unclean(0).setTo(3)));
        for (Runnable way : ways) {
            c.restore(backup);
            c.unfence(3);
            new FakeReports(c).has(Presence.STORED, 3);
            assertRefused(c.decider, new ElectLeader(unclean(0).build()), ErrorCode.FAILED_PRECONDITION, "'--to'");

            way.run();

            assertThat(c.decider.sentence()).contains("unclean election");
            assertThat(c.at(0).leader()).as("it is still paused").isEqualTo(NONE);
            c.pause(false);
            c.decider.balance();
            assertThat(c.at(0).leader()).isEqualTo(3);
            assertThat(c.at(0).replicas()).containsExactly(3);
        }
    }

    @Test
    void aFencedLeaderStaysReadyBesideASilentReplica() {
        DurableCluster c = placedOn(1, 2);
        FakeReports reports = new FakeReports(c);
        reports.silent.addAll(Set.of(1, 2));
        c.decider.hold(new FencingHold("3 of 4 brokers", Set.of(1, 2), Set.of(1, 2), true));
        c.kill(1, 2);
        c.decider.hold(FencingHold.NONE);
        reports.silent.clear();

        c.startBlank(2);
        c.restart(1);

        assertThat(c.at(0).leader()).isEqualTo(1);
        assertThat(c.at(0).readyBrokers()).containsExactly(1);
    }
}
