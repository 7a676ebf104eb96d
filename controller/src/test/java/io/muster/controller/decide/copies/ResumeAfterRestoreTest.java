package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import java.util.Arrays;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ResumeAfterRestoreTest {
    private static FakeReports restore(DurableCluster c) {
        c.restore(c.decider.image());
        FakeReports reports = new FakeReports(c);
        c.decider.image().brokers().forEach(broker -> c.unfence(broker.id()));
        return reports;
    }

    private static int resume(DurableCluster c) {
        c.pause(false);
        c.decider.run(new GrantLeaderless());
        return c.at(0).leader();
    }

    private static void assertRefused(DurableCluster c, String why) {
        assertThatThrownBy(() -> c.pause(false)).hasMessageContainingAll(why, "--accept-loss");
    }

    @Test
    void theHighestEpochAndPositionLeadsAndTheDryRunListsEveryChoice() {
        DurableCluster c = DurableCluster.replicated(3, 20);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 200);
        reports.endsAt(2, 7, 90);
        reports.endsAt(3, 7, 100);
        c.decider.pieceBytes(100);
        ChangeOptions dryRun = ChangeOptions.newBuilder().setDryRun(true).build();
        var request = AlterResourceRequest.newBuilder()
                .setName("d")
                .setPaused(false)
                .setOptions(dryRun)
                .build();
        assertThat(c.decider
                        .run(new AdminChange<>(AlterResource.of(request), dryRun, CreateResourceReply.class))
                        .getChoicesList())
                .hasSize(20)
                .allMatch(line ->
                        line.contains("continues from broker 3") && line.contains("broker 2 (epoch 7, position 90)"));

        c.pause(false);
        assertThat(c.decider.pieces()).isGreaterThan(1);
        c.decider.run(new GrantLeaderless());
        assertThat(c.decider.partitions()).allMatch(state -> state.leader() == 3 && state.readyCount() == 1);
    }

    @Test
    void aMissingReportBlocksTheResumeUntilTheLossIsAccepted() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 10);
        reports.endsAt(2, 5, 20);
        reports.has(Presence.STORED, 3);
        assertRefused(c, "no report from broker 3");
        reports.silent.add(3);
        assertRefused(c, "no report from broker 3");

        c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true));
        assertThat(c.decider.sentence()).contains("unclean election");
        c.decider.run(new GrantLeaderless());
        assertThat(c.at(0).leader()).isEqualTo(2);
    }

    /** Broker 1 has the only ready replica in the backup, and now runs an application that does not handle the resource. */
    private static DurableCluster restoredBesideAnotherApplication() {
        DurableCluster c = new DurableCluster(2, 1, 2);
        c.kill(2);
        c.prepareFails(2, 0);
        c.restore(c.decider.image());
        c.decider.advance(3_600_000);
        c.decider.join(Decider.record(1, "", 100, "other").toBuilder()
                .setWorkload(HandledResources.only(Set.of("other")).toRecord())
                .build());
        c.unfence(2);
        new FakeReports(c).has(Presence.ABSENT, 1, 2);
        assertThat(c.at(0).readyBrokers()).containsExactly(1);
        return c;
    }

    @Test
    void anAcceptedLossChoosesNoEmptyBrokerThatCannotRunThePartition() {
        DurableCluster c = restoredBesideAnotherApplication();

        c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true));
        c.decider.run(new GrantLeaderless());

        assertThat(c.at(0).leader()).isEqualTo(2);
    }

    @Test
    void anAcceptedLossLeavesTheChoiceOpenIfNoReplicaCanRunThePartition() {
        DurableCluster c = restoredBesideAnotherApplication();
        c.kill(2);
        c.decider.join(Decider.record(2, "", 100, "other-2").toBuilder()
                .setWorkload(HandledResources.only(Set.of("other")).toRecord())
                .build());
        new FakeReports(c).has(Presence.ABSENT, 1, 2);
        assertRefused(c, "cannot run its copy");

        c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true));

        assertThat(c.at(0).target()).isEqualTo(PartitionState.NONE);
        assertThat(c.decider.sentence()).contains("no usable copy was reported for 1 partition");
    }

    @Test
    void anOperatorCannotChooseABrokerThatCannotRunThePartition() {
        DurableCluster c = restoredBesideAnotherApplication();
        ElectLeaderRequest request = ElectLeaderRequest.newBuilder()
                .setResource("d")
                .setUnclean(true)
                .setTo(1)
                .build();

        assertThatThrownBy(() -> c.decider.run(new ElectLeader(request)))
                .hasMessageContaining("broker 1 does not handle this resource");
    }

    @Test
    void aNewerCopyOnAnUnlistedBrokerLeads() {
        DurableCluster c = DurableCluster.replicated(4, 1);
        int spare = c.spare();
        FakeReports reports = restore(c);
        Arrays.stream(c.at(0).replicas()).forEach(id -> reports.endsAt(id, 5, 10));
        reports.silent.add(spare);
        assertRefused(c, "no report from broker " + spare);

        reports.silent.clear();
        reports.undeclared.add(spare);
        assertRefused(c, "without declaring");
        reports.undeclared.clear();
        c.report(spare, CopyReport.newBuilder().setPresence(Presence.STORED));
        assertThat(c.at(0).replicas()).hasSize(4);
        reports.endsAt(spare, 9, 50);
        c.pause(false);
        c.decider.balance();
        assertThat(c.at(0).leader()).isEqualTo(spare);
        assertThat(c.at(0).replicas()).as("in the batch of the grant").hasSize(4);
        c.decider.balance();
        assertThat(c.at(0).replicas()).as("below the minimum").hasSize(4);
    }

    @Test
    void copiesThatHaveMovedToUnknownBrokersBlockTheResume() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 10);
        reports.has(Presence.ABSENT, 2, 3);
        assertRefused(c, "only 1 of its 3 copies");
    }

    @Test
    void withoutPositionsTheReplicaThatWasReadyLastLeads() {
        DurableCluster c = new DurableCluster(3, 1, 2);
        int spare = c.spare();
        FakeReports reports = restore(c);
        reports.saw(c.at(0).replica(0), 40, true);
        reports.saw(c.at(0).replica(1), 60, false);
        assertRefused(c, "which copy is the newest");
        reports.saw(spare, 60, true, 9);
        assertRefused(c, "no report from broker 9");
        reports.saw(spare, 60, true);
        assertThat(resume(c)).isEqualTo(spare);
    }

    @Test
    void aNewControllerWaitsForUnknownBrokersBecauseAllKnownOnesMayHaveBeenCutOff() {
        DurableCluster c = new DurableCluster(2, 1, 2);
        FakeReports reports = restore(c);
        reports.saw(1, 40, false);
        reports.saw(2, 60, true);
        reports.isNewController = true;

        assertTooEarly(() -> c.pause(false));
        assertTooEarly(
                () -> c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true)));

        reports.isNewController = false;
        assertThat(resume(c)).isEqualTo(2);
    }

    @Test
    void aNewControllerNamesARealDoubtAtOnce() {
        DurableCluster c = new DurableCluster(2, 1, 2);
        FakeReports reports = restore(c);
        reports.has(Presence.ABSENT, 1, 2);
        reports.isNewController = true;

        assertRefused(c, "no broker reports data of it");
    }

    @Test
    void aSingleCopyLeadsOnlyIfNoOtherBrokerCanHaveOne() {
        DurableCluster c = new DurableCluster(2, 1, 1);
        FakeReports reports = restore(c);
        reports.has(Presence.STORED, c.at(0).replica(0));
        reports.undeclared.add(c.spare());
        assertRefused(c, "without declaring");
        reports.undeclared.clear();
        reports.isNewController = true;
        assertTooEarly(() -> c.pause(false));
        reports.isNewController = false;
        assertThat(resume(c)).isEqualTo(c.at(0).replica(0));
    }

    @Test
    void anOperatorsChoiceSurvivesASnapshotAndARestartButNotALostDisk() {
        DurableCluster c = new DurableCluster(3, 1, 3);
        restore(c).has(Presence.STORED, 1, 2, 3);
        assertRefused(c, "which copy is the newest");
        c.elect(DurableCluster.unclean(0).setTo(2));
        c.kill(2);
        c.startBlank(2);
        assertRefused(c, "which copy is the newest");

        c.elect(DurableCluster.unclean(0).setTo(3));
        c.decider = Decider.from(c.decider.reloaded(), c.decider.wallMs(), PieceLimits.BYTES);
        new FakeReports(c).silent.add(1);
        c.kill(3);
        c.restart(3);
        assertThat(resume(c)).isEqualTo(3);
    }

    @Test
    void aReassignmentCannotPassOverANewerCopy() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 5);
        reports.endsAt(2, 5, 20);
        reports.endsAt(3, 5, 20);
        assertThatThrownBy(() -> c.reassign(0, 1, 2, 3)).hasMessageContaining("has a newer copy");
        assertThat(c.reassign(0, 3, 2, 1)).doesNotContain("unclean");
    }

    @Test
    void aReassignmentToAnOlderCopyNamesTheCommandThatConfirmsIt() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 5);
        reports.endsAt(2, 5, 20);
        reports.endsAt(3, 5, 10);
        long offset = c.decider.image().nextOffset();

        assertThatThrownBy(() -> c.reassign(0, 1, 2, 3))
                .hasMessageContaining("confirm this one with 'muster partitions elect d/0 --unclean --to 1' and retry");
        assertThat(c.decider.image().nextOffset()).isEqualTo(offset);

        c.elect(DurableCluster.unclean(0).setTo(1));
        assertThatThrownBy(() -> c.reassign(0, 3, 2, 1)).hasMessageContaining("--unclean --to 3");
        assertThat(c.reassign(0, 1, 2, 3)).contains("continues from the copy on broker 1");
        assertThat(resume(c)).isEqualTo(1);
    }

    @Test
    void aReassignmentWaitsForUnknownBrokers() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 5);
        reports.endsAt(2, 5, 20);
        reports.endsAt(3, 5, 20);
        reports.isNewController = true;

        assertTooEarly(() -> c.reassign(0, 3, 2, 1));
    }

    @Test
    void anAcceptedLossWaitsForUnknownBrokersAlthoughEveryChoiceIsInDoubt() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 10);
        reports.endsAt(2, 5, 10);
        reports.silent.add(3);
        reports.isNewController = true;
        assertRefused(c, "no report from broker 3");

        assertTooEarly(
                () -> c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true)));
    }

    private static void assertTooEarly(ThrowingCallable request) {
        assertThatThrownBy(request)
                .hasMessageContaining("further brokers may still register")
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    }

    @Test
    void aChosenBrokerThatDiesIsGivenUpWithAcceptedLoss() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        FakeReports reports = restore(c);
        reports.endsAt(1, 5, 5);
        reports.endsAt(2, 5, 10);
        reports.endsAt(3, 5, 20);
        c.pause(false);
        c.kill(3);
        reports.silent.add(3);
        assertThat(resume(c)).isEqualTo(NONE);
        c.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true));
        assertThat(resume(c)).isEqualTo(2);
    }

    @Test
    void onlyAResumeAcceptsLoss() {
        assertThatThrownBy(() -> new DurableCluster(1, 1, 1)
                        .alter(AlterResourceRequest.newBuilder().setPaused(true).setAcceptLoss(true)))
                .hasMessageContaining("only a resume");
    }
}
