package io.muster.controller.decide.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Settings;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.forecast.Forecast;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.ReadyChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaisedMinimumTest {
    private static DurableCluster cluster(int replicas, int minReady) {
        return new DurableCluster(
                4, 1, replicas, FailurePolicy.newBuilder().setReplicated(true).setMinReady(minReady));
    }

    private static void raise(DurableCluster cluster, int replicas, int minReady) {
        cluster.alter(AlterResourceRequest.newBuilder()
                .setReplicas(replicas)
                .setFailures(FailurePolicy.newBuilder().setMinReady(minReady)));
    }

    private static void admitNewReplica(DurableCluster cluster) {
        PartitionState state = cluster.at(0);
        int id = state.brokersIn(state.addingMask())[0];
        ReadyChange.Builder change = ReadyChange.newBuilder()
                .setResourceId(state.resource().id())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(state.version());
        change.addAdmittedBuilder().setBrokerId(id).setBrokerEpoch(cluster.decider.epoch(id));
        cluster.decider.run(
                new ChangeReadySets(state.leader(), cluster.decider.epoch(state.leader()), List.of(change.build())));
    }

    /** Raises one replica to three with a minimum of two. Returns the new replica that has caught up. */
    private static int raiseAndAdmitOneOfTwo(DurableCluster cluster) {
        int leader = cluster.at(0).leader();
        int first = leader % 4 + 1;
        raise(cluster, 3, 2);
        cluster.reassign(0, leader, first, first % 4 + 1);
        admitNewReplica(cluster);
        return first;
    }

    @Test
    void theMinimumRisesWithEachReplicaThatHasCaughtUp() {
        DurableCluster cluster = cluster(1, 1);
        raise(cluster, 3, 3);
        assertThat(cluster.decider.sentence())
                .endsWith("the minimum of 1 partition rises as the new replicas catch up");
        for (int copies = 1; copies < 3; copies++) {
            cluster.decider.balance();
            assertThat(cluster.at(0).minReady()).isEqualTo(copies);
            assertThat(cluster.decider.image().sets().belowMinReadyCount()).isZero();
            admitNewReplica(cluster);
            assertThat(cluster.at(0).minReady()).isEqualTo(copies + 1);
        }
    }

    @Test
    void noWritePassesAnEligibleReplicaDuringTheCopy() {
        DurableCluster cluster = cluster(2, 1);
        int follower = cluster.at(0).replica(1);
        raise(cluster, 3, 3);
        cluster.decider.balance();
        cluster.kill(follower);
        assertThat(cluster.at(0).isBelowMinReady()).isTrue();
        admitNewReplica(cluster);
        assertThat(cluster.at(0).isComplete(follower)).isTrue();
        assertThat(cluster.at(0).isBelowMinReady()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewReplicaThatFailsWhileAnotherIsCopyingStillCounts(boolean losesData) {
        DurableCluster cluster = cluster(1, 1);
        int first = raiseAndAdmitOneOfTwo(cluster);
        assertThat(cluster.at(0).minReady()).isEqualTo(2);

        if (losesData) {
            cluster.loseData(first);
        } else {
            cluster.kill(first);
        }

        assertThat(cluster.at(0).minReady()).isEqualTo(2);
        assertThat(cluster.at(0).isComplete(first)).isEqualTo(!losesData);
    }

    @Test
    void theDryRunAndTheReplyWarnIfWritesStop() {
        DurableCluster cluster = cluster(2, 1);
        cluster.kill(cluster.at(0).replica(1));
        ForecastRequest.Builder dryRun = ForecastRequest.newBuilder();
        dryRun.addSuppositionsBuilder()
                .getAlterationBuilder()
                .setName("d")
                .getFailuresBuilder()
                .setMinReady(2);
        ForecastReply plan = Forecast.of(
                cluster.decider.image(),
                Voters.NONE,
                cluster.decider.context(),
                Settings.DEFAULTS,
                dryRun.build(),
                () -> false);
        assertThat(plan.getNotesList())
                .containsExactly("1 partition will refuse writes until more replicas are ready.");

        raise(cluster, 3, 2);
        assertThat(cluster.decider.sentence()).contains("1 partition will refuse writes");
    }

    @Test
    void lostDisksDoNotLowerTheMinimum() {
        DurableCluster cluster = cluster(3, 2);
        int[] ids = cluster.at(0).replicas();
        cluster.kill(ids[2], ids[1], ids[0]);
        cluster.startBlank(ids[1]);
        cluster.startBlank(ids[2]);
        cluster.restart(ids[0]);
        cluster.unfence(ids[0]);
        assertThat(cluster.at(0).leader()).isEqualTo(ids[0]);
        assertThat(cluster.at(0).isBelowMinReady()).isTrue();
    }

    @Test
    void theLostDiskOfAMovesSourceDoesNotLowerTheMinimum() {
        DurableCluster cluster = cluster(2, 2);
        int leader = cluster.at(0).leader();
        int source = cluster.at(0).replica(1);
        cluster.reassign(0, leader, cluster.spare());
        cluster.pause(true);
        cluster.decider.settle();
        cluster.kill(source, leader);
        cluster.startBlank(source);
        cluster.restart(leader);

        cluster.pause(false);
        cluster.decider.run(new GrantLeaderless());

        assertThat(cluster.at(0).leader()).isEqualTo(leader);
        assertThat(cluster.at(0).minReady()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewReplicaThatLosesItsDataDuringAHandOverStillCounts(boolean isBlank) {
        DurableCluster cluster = cluster(1, 1);
        int leader = cluster.at(0).leader();
        int first = raiseAndAdmitOneOfTwo(cluster);
        cluster.decider.run(new MoveLeader(
                MovePartitionRequest.newBuilder().setResource("d").setTo(first).build()));

        if (isBlank) {
            cluster.kill(first);
            cluster.startBlank(first);
        } else {
            cluster.loseData(first);
        }
        cluster.decider.agentsWork();

        assertThat(cluster.at(0).leader()).isEqualTo(leader);
        assertThat(cluster.at(0).minReady()).isEqualTo(2);
    }

    @Test
    void aMoveFromBeforeTheRaiseKeepsASourceThatReturnsBlank() {
        DurableCluster cluster = cluster(1, 1);
        int source = cluster.at(0).leader();
        cluster.start(OperationKind.DRAIN, source, false);
        cluster.decider.balance();
        int target = cluster.at(0).replica(1);
        raise(cluster, 2, 2);
        admitNewReplica(cluster);
        cluster.kill(target, source);

        cluster.startBlank(source);
        cluster.restart(target);

        assertThat(cluster.at(0).leader()).isEqualTo(target);
        assertThat(cluster.at(0).minReady()).isEqualTo(2);
    }

    @Test
    void aMoveFromBeforeTheRaiseKeepsItsDeadSource() {
        DurableCluster cluster = cluster(2, 1);
        int source = cluster.at(0).replica(1);
        cluster.start(OperationKind.DRAIN, source, false);
        cluster.decider.balance();
        raise(cluster, 3, 3);
        admitNewReplica(cluster);
        cluster.kill(source);
        cluster.decider.balance();

        assertThat(cluster.at(0).minReady()).isEqualTo(3);
        assertThat(cluster.at(0).isComplete(source)).isTrue();
    }
}
