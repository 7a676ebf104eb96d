package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.ReadyChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfirmedCopiesTest {
    @Test
    void silentReplicasCountNeitherForAStopNorForADrop() {
        DurableCluster c = new DurableCluster(3, 1, 3);
        int leader = c.at(0).leader();
        int survivor = c.at(0).replica(1);
        FakeReports reports = new FakeReports(c);
        reports.silent.addAll(List.of(leader, c.at(0).replica(2)));
        assertThat(new StopCheck(
                                c.decider.image(),
                                Voters.NONE,
                                List.of(survivor),
                                c.decider.context().withReports(reports, CopyReports.ASSUMED))
                        .reasons())
                .singleElement()
                .asString()
                .contains("no copy is confirmed");

        c.alter(AlterResourceRequest.newBuilder().setReplicas(1));
        c.decider.settle();
        assertThat(c.at(0).replicas()).containsExactly(leader, survivor);

        var transitions = new PartitionTransitions(
                c.decider.image(), DecisionContext.at(0).withReports(reports, reports));
        transitions.put(c.at(0).edit().dropReplica(survivor).build());
        assertThat(transitions.now(c.at(0).slot()).replicas())
                .as("a command that does not ask first")
                .contains(survivor);
    }

    @Test
    void aMoveWaitsForTheMinimumAndThenReplacesTheAbsentReplicaInstead() {
        DurableCluster c = DurableCluster.replicated(4, 1);
        int[] old = c.at(0).replicas();
        int spare = c.spare();
        c.kill(old[1], old[2]);
        c.reassign(0, spare, old[1], old[2]);
        c.decider.run(new ChangeReadySets(
                old[0],
                c.decider.epoch(old[0]),
                List.of(ReadyChange.newBuilder()
                        .setResourceId(c.at(0).resource().id())
                        .setLeaderEpoch(c.at(0).leaderEpoch())
                        .setVersion(c.at(0).version())
                        .addAdmitted(
                                AdmittedReplica.newBuilder().setBrokerId(spare).setBrokerEpoch(c.decider.epoch(spare)))
                        .build())));
        c.decider.settle();
        assertThat(c.at(0).readyBrokers()).containsExactlyInAnyOrder(old[0], spare);

        c.decider.advance(2 * Decider.DELAY_MS);
        c.decider.settle();
        assertThat(c.at(0).isMoving()).isFalse();
        assertThat(c.at(0).readyBrokers()).containsExactlyInAnyOrder(old[0], spare);
    }

    @Test
    void noTransitionElectsInAPausedResource() {
        DurableCluster c = new DurableCluster(2, 1, 2);
        c.pause(true);
        c.decider.settle();
        var transitions = new PartitionTransitions(c.decider.image(), DecisionContext.at(0));
        transitions.grants().unpark(c.at(0));
        transitions.put(c.at(0).edit().leader(1).build());
        assertThat(transitions.now(c.at(0).slot()).leader()).isEqualTo(NONE);
    }

    private static void returnWithoutData(DurableCluster c, int id) {
        c.report(id, CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
        c.unfence(id);
    }

    @Test
    void aReplicaWithoutItsDataIsNotElected() {
        DurableCluster c = DurableCluster.replicated(3, 1);
        c.kill(3, 2, 1);
        returnWithoutData(c, 1);
        assertThat(c.at(0).leader()).isEqualTo(NONE);
        c.unfence(2);
        assertThat(c.at(0).leader()).isEqualTo(2);
        assertThat(c.at(0).isMoving()).isFalse();
    }

    @Test
    void aPartitionStartsEmptyOnlyIfNoReplicaHasData() {
        DurableCluster c = new DurableCluster(2, 1, 2);
        FakeReports reports = new FakeReports(c);
        c.kill(2, 1);
        reports.has(Presence.MISSING, 1);
        reports.has(Presence.STORED, 2);
        returnWithoutData(c, 1);
        c.unfence(2);
        assertThat(c.at(0).leader()).isEqualTo(NONE);

        reports.has(Presence.ABSENT, 2);
        c.decider.run(new GrantLeaderless());
        assertThat(c.at(0).leader()).isEqualTo(1);
        assertThat(c.decider.sentence()).contains("d/0: broker 1 (no data), broker 2 (no data)");
    }
}
