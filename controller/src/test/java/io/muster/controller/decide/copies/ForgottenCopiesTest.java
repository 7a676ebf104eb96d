package io.muster.controller.decide.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.GrowResource;
import io.muster.controller.explain.DataProblems;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.ResourceCopies;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster of three brokers is restored. Its backup has one partition of "d", with two replicas. */
class ForgottenCopiesTest {
    private final DurableCluster cluster = new DurableCluster(3, 1, 2);
    private final long id = cluster.at(0).resource().id();
    private final int first = cluster.at(0).replica(0);
    private final int second = cluster.at(0).replica(1);
    private final int spare = cluster.spare();
    private final FakeReports reports;

    ForgottenCopiesTest() {
        cluster.restore(cluster.decider.image());
        reports = new FakeReports(cluster);
        List.of(1, 2, 3).forEach(cluster::unfence);
    }

    private static ResourceCopies copies(String name, long resourceId, Integer... partitions) {
        return ResourceCopies.newBuilder()
                .setResource(name)
                .setResourceId(resourceId)
                .addAllPartitions(List.of(partitions))
                .build();
    }

    private List<ResourceCopies> reports(int broker, ResourceCopies... stored) {
        cluster.decider.run(new RecordInventory(broker, cluster.decider.epoch(broker), List.of(stored), false));
        return cluster.decider
                .reloaded()
                .broker(broker)
                .orElseThrow()
                .inventory()
                .getForgottenList();
    }

    private void create(String name, StateKind kind) {
        cluster.decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setReplicas(1)
                .setStateKind(kind)
                .build()));
    }

    private void resumeFromFirst() {
        cluster.elect(DurableCluster.unclean(0).setTo(first));
        cluster.pause(false);
    }

    @Test
    void aForgottenResourceIsNotCreatedAgainUntilItsDataIsMovedAway() {
        reports(1);
        reports(2);
        assertThatThrownBy(() -> create("newer", StateKind.STATE_DURABLE)).hasMessageContaining("may be on broker 3");
        create("stateless", StateKind.STATE_NONE);

        reports(3, copies("newer", 99, 4));
        create("unrelated", StateKind.STATE_DURABLE);
        cluster.kill(3);
        cluster.restart(3);
        assertThatThrownBy(() -> create("newer", StateKind.STATE_DURABLE)).hasMessageContaining("may be on broker 3");
        assertThat(DataProblems.forgottenCopies(cluster.decider.image())).startsWith("Data of newer on broker 3");

        assertThat(reports(3)).isEmpty();
        create("newer", StateKind.STATE_DURABLE);
    }

    @Test
    void aResourceDoesNotGrowWhileABrokerThatMayHoldItsLostPartitionsIsDown() {
        AlterResourceRequest.Builder grow =
                AlterResourceRequest.newBuilder().setPartitions(2).setAcceptRemap(true);
        reports(first);
        reports(second);
        resumeFromFirst();
        assertThatThrownBy(() -> cluster.alter(grow)).hasMessageContaining("may be on broker " + spare);

        assertThat(reports(spare, copies("d", id, 1))).hasSize(1);
        assertThatThrownBy(() -> cluster.alter(grow)).hasMessageContaining("may be on broker " + spare);
    }

    private FakeReports restoreDuringGrowth() {
        List.of(1, 2, 3).forEach(this::reports);
        resumeFromFirst();
        cluster.decider.pieceBytes(40);
        cluster.decider.runOnePiece(new AlterResource(AlterResourceRequest.newBuilder()
                .setName("d")
                .setPartitions(50)
                .setAcceptRemap(true)
                .build()));
        cluster.restore(cluster.decider.image());
        FakeReports restored = new FakeReports(cluster);
        List.of(1, 2, 3).forEach(cluster::unfence);
        return restored;
    }

    @Test
    void theExistingPartitionsAreResumedWhileTheGrowthIsBlocked() {
        restoreDuringGrowth();
        reports(first);
        reports(second);
        reports(spare, copies("d", id, 49));
        AlterResourceRequest.Builder resume =
                AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true);
        assertThatThrownBy(() -> cluster.alter(resume.clone().setReplicas(3)))
                .hasMessageContaining("still being created");

        cluster.alter(resume);
        cluster.decider.run(new GrantLeaderless());

        assertThat(cluster.at(0).leader()).isIn(first, second);
        assertThatThrownBy(() -> cluster.decider.run(new GrowResource(id)))
                .hasMessageContaining("may be on broker " + spare);
        reports(spare);
        cluster.decider.run(new GrowResource(id));
        assertThat(cluster.at(49).leader()).isPositive();
    }

    @Test
    void aGrowthThatTheBackupInterruptedDoesNotContinueOverLostPartitions() {
        restoreDuringGrowth();
        GrowResource resumed = new GrowResource(id);
        reports(first);
        reports(second);
        assertThatThrownBy(() -> cluster.decider.run(resumed)).hasMessageContaining("may be on broker " + spare);

        assertThat(reports(spare, copies("d", id, 49))).hasSize(1);
        assertThatThrownBy(() -> cluster.decider.run(resumed)).hasMessageContaining("may be on broker " + spare);

        reports(spare);
        cluster.decider.run(resumed);
        assertThat(cluster.decider.image().partitionCount()).isEqualTo(50);
    }

    @Test
    void aGrowthAndTheRemovalOfALostBrokerBothComplete() {
        FakeReports restored = restoreDuringGrowth();
        restored.silent.add(second);
        cluster.kill(second);
        reports(first);
        reports(spare);
        cluster.alter(AlterResourceRequest.newBuilder().setPaused(false).setAcceptLoss(true));
        GrowResource resumed = new GrowResource(id);
        assertThatThrownBy(() -> cluster.decider.run(resumed)).hasMessageContaining("may be on broker " + second);

        cluster.start(OperationKind.REMOVE, second, true);
        cluster.decider.run(resumed);
        cluster.decider.settle();

        assertThat(cluster.decider.image().partitionCount()).isEqualTo(50);
        assertThat(cluster.decider.image().broker(second)).isEmpty();
    }

    @Test
    void aCopyThatTheResumeConsidersIsNotForgotten() {
        assertThat(reports(spare, copies("d", id, 0))).isEmpty();
        resumeFromFirst();

        assertThat(reports(spare, copies("d", id, 0), copies("deleted-since", 2, 0)))
                .isEmpty();
    }

    @Test
    void aCopyThatArrivesAfterTheResumeIsForgotten() {
        resumeFromFirst();

        assertThat(reports(spare, copies("d", id, 0))).containsExactly(copies("d", id, 0));
    }

    @Test
    void cachesOfAStatelessResourceAreNotForgottenCopies() {
        assertThat(reports(spare, copies("cache", 99, 0))).hasSize(1);
        create("cache", StateKind.STATE_NONE);

        assertThat(reports(spare, copies("cache", 99, 0))).isEmpty();
    }

    @Test
    void onlyUnknownPartitionsOfAnotherLogDirAreForgotten() {
        DurableCluster never = new DurableCluster(3, 1, 2);
        int broker = never.spare();
        never.decider.run(new RecordInventory(
                broker, never.decider.epoch(broker), List.of(copies("d", id, 0), copies("other", id, 0)), true));

        assertThat(never.decider.broker(broker).inventory().getForgottenList()).containsExactly(copies("other", id, 0));
    }

    @Test
    void aReassignmentNeedsConsentUnlessEveryOtherCopyIsOlderOrWillBeKept() {
        reports.has(Presence.STORED, first, second);
        assertThatThrownBy(() -> cluster.reassign(0, first, second))
                .hasMessageContainingAll(
                        "broker " + second + " (stored, age unknown) may have a newer copy", "--unclean");

        reports.saw(first, 60, true);
        reports.saw(second, 40, true);
        reports.silent.add(spare);
        assertThatThrownBy(() -> cluster.reassign(0, first, spare)).hasMessageContaining("has not reported");
        assertThat(cluster.reassign(0, first, second)).contains("unclean election");
    }

    @Test
    void anElectionGivesAReassignmentThatConsent() {
        reports.has(Presence.STORED, first, second);
        cluster.elect(DurableCluster.unclean(0).setTo(second));

        assertThat(cluster.reassign(0, second, first)).contains("continues from the copy on broker " + second);
    }

    @Test
    void emptyLogsAreNoCopiesOfAPartitionThatTheBackupKnowsAsWritten() {
        DurableCluster written = DurableCluster.replicated(3, 1);
        written.written(written.at(0).leaderEpoch());
        written.restore(written.decider.image());
        FakeReports empty = new FakeReports(written);
        List.of(1, 2, 3).forEach(broker -> empty.endsAt(broker, 0, 0));

        assertThatThrownBy(() -> written.pause(false)).hasMessageContaining("no broker reports data");
    }
}
