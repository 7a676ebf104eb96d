package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.UncleanElections;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.explain.DataProblems;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.Record;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.PartitionChanges;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The brokers have stopped, the highest id first. Of three replicated copies, 1 and 2 were the last ready ones; otherwise only 1. */
@SuppressWarnings("NullAway.Init") // each test begins with stop()
class MissingFilesTest {
    private final List<PartitionState> unclean = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private DurableCluster cluster;
    private FakeReports reports;
    private int starts;

    private void stopWritten() {
        DurableCluster running = DurableCluster.replicated(3, 1);
        assertThat(running.written(running.at(0).leaderEpoch())).isTrue();
        stop(running);
    }

    private void stop(DurableCluster running) {
        cluster = running;
        cluster.decider.onApplied(applied -> {
            unclean.addAll(UncleanElections.ofWritten(applied));
            history.add(applied.batch().getCause().getSentence());
        });
        for (int id = cluster.at(0).replicaCount(); id > 0; id--) {
            if (cluster.decider.broker(id).dataId().isEmpty()) {
                cluster.decider.storeDataId(id, "data");
            }
            cluster.kill(id);
        }
        reports = new FakeReports(cluster);
    }

    private void restart(int id, boolean isUnclean, boolean seesFiles) {
        String dataId = cluster.decider.broker(id).dataId();
        cluster.kill(id);
        cluster.decider.advance(3_600_000);
        cluster.register(Decider.record(id, "", 100, "restart-" + starts++).toBuilder()
                .setDataId(isUnclean ? DataIds.afterUncleanStop(dataId, "" + starts) : dataId)
                .build());
        if (!seesFiles) {
            cluster.report(
                    id, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
            reports.has(Presence.MISSING, id);
        }
        cluster.unfence(id);
    }

    private int leader() {
        cluster.decider.run(new GrantLeaderless());
        return cluster.at(0).leader();
    }

    @Test
    void aWrittenPartitionWaitsForItsFilesAndResumesWhenOneCompleteCopyReturns() {
        stopWritten();
        List.of(1, 2, 3).forEach(id -> restart(id, false, false));
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 0, 0));
        assertThat(leader()).isEqualTo(NONE);
        assertThat(DataProblems.missingFiles(cluster.decider.reloaded()))
                .contains("files of d/0 are missing on brokers 1, 2", "alter d --unclean-election on", "end offset");

        reports.endsAt(3, 5, 10);
        assertThat(leader()).as("it was not complete").isEqualTo(NONE);

        reports.silent.add(2);
        reports.endsAt(1, 5, 20);
        assertThat(leader()).isEqualTo(1);
        assertThat(cluster.at(0).isWritten()).isTrue();
        assertThat(unclean).isEmpty();
        assertThat(DataProblems.missingFiles(cluster.decider.image())).isEmpty();
    }

    @Test
    void anUncleanStopBeforeTheLastWriteExplainsNothing() {
        DurableCluster running = DurableCluster.replicated(3, 1);
        running.written(running.at(0).leaderEpoch());
        List.of(1, 2, 3).forEach(id -> running.decider.storeDataId(id, DataIds.afterUncleanStop("data", "old")));
        stop(running);
        List.of(1, 2).forEach(id -> restart(id, false, false));
        restart(3, false, true);
        List.of(1, 2).forEach(id -> reports.endsAt(id, 0, 0));
        reports.endsAt(3, 5, 10);

        assertThat(leader()).isEqualTo(NONE);
    }

    /** A log from below format level 7 marks the last complete replica as the target, and does not say why it left the ready set. */
    @Test
    void aStoredTargetWithAnEmptyLogExplainsNoLoss() {
        stop(DurableCluster.replicated(3, 1));
        List.of(1, 2, 3).forEach(id -> restart(id, true, true));
        store(cluster.at(0)
                .edit()
                .unflushed(1, false)
                .unflushed(2, false)
                .target(1)
                .build());
        List.of(1, 2).forEach(id -> reports.endsAt(id, 0, 0)); // prepare has created the files
        reports.endsAt(3, 5, 10);
        assertThat(leader()).isEqualTo(NONE);

        reports.endsAt(1, 5, 20);
        assertThat(leader()).isEqualTo(1);
    }

    private void store(PartitionState state) {
        Command<Boolean> command = (image, context) -> {
            PartitionChanges changes = new PartitionChanges(image);
            changes.put(state);
            Record record =
                    Record.newBuilder().setPartitionChanges(changes.toRecord()).build();
            return Decision.of(CauseKind.READY_CHANGE, Decision.CONTROLLER, "Stored", List.of(record));
        };
        cluster.decider.run(command);
    }

    @Test
    void recreatedFilesDoNotEndTheWaitForAReplicaThatIsDown() {
        stop(DurableCluster.replicated(3, 1));
        List.of(1, 2).forEach(id -> restart(id, true, false));
        List.of(1, 2).forEach(id -> reports.endsAt(id, 0, 0)); // prepare has created the files
        reports.silent.add(3);
        cluster.decider.advance(3_600_000);

        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void aBalanceRoundRecordsThePositionsOfItsElection() {
        stopWritten();
        List.of(1, 2, 3).forEach(id -> restart(id, true, true));
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 5, 10 + id));

        cluster.decider.balance();

        assertThat(history).anyMatch(sentence -> sentence.contains("broker 3 (epoch 5, position 13)"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPowerCutExplainsEmptyLogsButNotMissingOnes(boolean seesFiles) {
        stopWritten();
        List.of(1, 2, 3).forEach(id -> restart(id, true, seesFiles));
        List.of(1, 2, 3).forEach(id -> restart(id, true, true)); // prepare has created the files
        List.of(1, 2, 3).forEach(id -> reports.endsAt(id, 0, 0));

        assertThat(leader() != NONE).isEqualTo(seesFiles);
        assertThat(cluster.at(0).isWritten()).isEqualTo(!seesFiles);
        assertThat(unclean).hasSize(seesFiles ? 1 : 0);
    }

    @Test
    void afterAPowerCutOneCompleteReplicaWithDataIsEnoughButAllMustReport() {
        stopWritten();
        List.of(1, 2).forEach(id -> restart(id, true, false));
        restart(3, true, true);
        reports.endsAt(1, 5, 10);
        reports.endsAt(3, 5, 12);
        assertThat(leader()).isEqualTo(NONE);

        reports.endsAt(2, 0, 0);
        assertThat(leader()).isEqualTo(3);
    }

    @Test
    void filesThatReturnAfterAnUncleanStopMayBeShort() {
        stopWritten();
        List.of(1, 2).forEach(id -> restart(id, false, false));
        restart(1, true, true);
        reports.endsAt(1, 5, 8);
        assertThat(leader()).isEqualTo(NONE);

        reports.endsAt(2, 5, 10);
        assertThat(leader()).isEqualTo(2);
    }

    @Test
    void consentToAnEmptyCopyIsCountedAndForgetsTheWrite() {
        stopWritten();
        long oldEpoch = cluster.at(0).leaderEpoch();
        List.of(1, 2, 3).forEach(id -> restart(id, false, false));
        cluster.elect(DurableCluster.unclean(0).setTo(3));

        assertThat(unclean).hasSize(1);
        assertThat(cluster.written(oldEpoch)).isFalse();
        assertThat(cluster.at(0).isWritten()).isFalse();
    }

    @Test
    void aLeaderThatFindsItsLogEmptyHandsOver() {
        cluster = DurableCluster.replicated(3, 1);
        PartitionState led = cluster.at(0);
        CopyReport.Builder empty =
                CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true);
        assertThat(cluster.report(led.leader(), empty.setLeaderEpoch(led.leaderEpoch() - 1)))
                .isFalse();

        cluster.report(led.leader(), empty.setLeaderEpoch(led.leaderEpoch()));
        cluster.decider.agentsWork();

        assertThat(cluster.at(0).leader()).isNotIn(NONE, led.leader());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutPositionsTheLastReadyReplicaLeadsIfNobodyListsThePartition(boolean allowsUnclean) {
        stop(new DurableCluster(3, 1, 2));
        int last = cluster.at(0).readyBrokers()[0];
        int stale = cluster.at(0).replica(1 - cluster.at(0).indexOf(last));
        reports.silent.add(cluster.spare());
        reports.has(Presence.ABSENT, stale);
        restart(stale, false, true);
        cluster.pause(true);
        if (allowsUnclean) {
            cluster.allowUncleanElections();
        }
        restart(last, false, false);
        cluster.pause(false);

        assertThat(leader()).isEqualTo(last);
        assertThat(unclean).isEmpty();
        assertThat(history).anyMatch(sentence -> sentence.contains("1 partition resumed without listed files"));
    }

    @Test
    void theLastReadyReplicaIsRememberedIfItRestartsDuringAHandOver() {
        Decider decider = startTwoReplicas();
        reports = new FakeReports(cluster);
        int old = cluster.at(0).leader();
        int last = 3 - old;
        CopyReport.Builder unlisted =
                CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true);
        decider.fence(old, CauseKind.OPERATOR);
        cluster.kill(last);
        cluster.register(Decider.record(last, "", 100, "second"));

        cluster.report(last, unlisted);
        decider.run(new ReportReleased(old, decider.epoch(old), List.of(ReportReleased.of(cluster.at(0)))));
        cluster.report(last, unlisted);
        assertThat(cluster.at(0).readyCount()).isZero();

        reports.has(Presence.ABSENT, old);
        reports.has(Presence.MISSING, last);
        decider.advance(3_600_000);
        List.of(old, last).forEach(cluster::unfence);
        assertThat(leader()).isEqualTo(last);
    }

    /** The reporting broker stays fenced until the correction, and that release may take an hour. */
    @Test
    void aCorrectionDoesNotWaitForTheReleaseOfARunningBroker() {
        startTwoReplicas();
        int old = cluster.at(0).leader();
        int last = 3 - old;
        cluster.loseData(old);
        cluster.kill(last);
        cluster.register(Decider.record(last, "", 100, "second"));
        assertThat(cluster.at(0).releasing()).isEqualTo(old);

        assertThat(cluster.report(
                        last,
                        CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true)))
                .isTrue();
    }

    private Decider startTwoReplicas() {
        Decider decider = new Decider();
        decider.run(new Bootstrap("cluster-a"));
        List.of(1, 2).forEach(id -> decider.join(Decider.record(id, "", 100, "first-" + id)));
        cluster = new DurableCluster(decider, 1, 2, FailurePolicy.newBuilder());
        return decider;
    }

    @Test
    void withoutPositionsAListedStaleCopyMakesItWaitUntilTheFilesReturn() {
        stop(new DurableCluster(2, 1, 2));
        restart(2, false, true);
        restart(1, false, false);
        assertThat(leader()).isEqualTo(NONE);

        reports.has(Presence.STORED, 1);
        restart(1, false, true);
        assertThat(leader()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void vanishedFilesAreAwaitedWithoutPositions(boolean isUnclean) {
        stop(new DurableCluster(2, 1, 2));
        restart(2, isUnclean, true);
        restart(1, isUnclean, false);
        reports.has(Presence.ABSENT, 2);
        reports.vanished(1);
        assertThat(leader()).isEqualTo(NONE);
        assertThat(DataProblems.missingFiles(cluster.decider.image()))
                .contains("missing on broker 1")
                .doesNotContain("retention");

        reports.has(Presence.STORED, 1);
        restart(1, false, true);
        assertThat(leader()).as("the age of an unflushed copy is unknown").isEqualTo(isUnclean ? NONE : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consentEndsTheWaitForVanishedFiles(boolean byPolicy) {
        stop(new DurableCluster(1, 1, 1));
        cluster.pause(true);
        restart(1, false, false);
        reports.vanished(1);
        cluster.pause(false);
        assertThat(leader()).isEqualTo(NONE);

        if (byPolicy) {
            cluster.allowUncleanElections();
        } else {
            cluster.elect(DurableCluster.unclean(0));
        }

        assertThat(leader()).isEqualTo(1);
        assertThat(unclean).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneVanishedCopyOfAReplicatedPartitionOutweighsListsThatMayBePartial(boolean hasPositions) {
        stop(DurableCluster.replicated(3, 1));
        List.of(1, 2, 3).forEach(id -> restart(id, false, false));
        List.of(1, 2, 3).forEach(hasPositions ? reports::opensEmpty : reports::answers);
        reports.vanished(3);

        assertThat(leader()).isEqualTo(NONE);
    }

    @Test
    void aListedEmptyLogOfACompleteReplicaShowsThatVanishedFilesWereEmpty() {
        stop(DurableCluster.replicated(3, 1));
        List.of(1, 2, 3).forEach(id -> restart(id, false, false));
        List.of(1, 3).forEach(reports::opensEmpty);
        reports.vanished(1, 3);
        reports.endsAt(2, 0, 0);

        assertThat(leader()).isNotEqualTo(NONE);
    }

    @Test
    void theUndeclaredSourceOfAMoveIsNotDropped() {
        cluster = new DurableCluster(2, 1, 1);
        int source = cluster.at(0).leader();
        cluster.reassign(0, cluster.spare());
        cluster.kill(source);
        cluster.report(
                source, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));

        assertThat(cluster.at(0).isMissing(source)).isTrue();
    }

    @Test
    void noDecisionCanGrantAStaleReplica() {
        stopWritten();
        cluster.unfence(3);
        PartitionTransitions transitions =
                new PartitionTransitions(cluster.decider.image(), new DecisionContext(0, PieceLimits.BYTES));
        transitions.put(cluster.at(0).edit().ready(3, true).leader(3).build());

        assertThat(transitions.isEmpty()).isTrue();
    }
}
