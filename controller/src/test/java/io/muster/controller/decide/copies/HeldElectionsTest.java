package io.muster.controller.decide.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.handover.ElectByPosition;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeldElectionsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUncleanElectionByPolicyWaitsForTheEndOfTheHold(boolean isReplicated) {
        DurableCluster cluster = new DurableCluster(
                5, 1, 2, FailurePolicy.newBuilder().setReplicated(isReplicated).setUncleanElection(true));
        int stale = cluster.at(0).replica(1);
        cluster.kill(stale);
        cluster.unfence(stale);
        cluster.decider.hold(new FencingHold("3 of 5 brokers", Set.of(), Set.of(), true));
        cluster.kill(cluster.at(0).leader());
        ReplicaPosition position = ReplicaPosition.newBuilder()
                .setResourceId(cluster.at(0).resource().id())
                .setBrokerId(stale)
                .setLeaderEpoch(cluster.at(0).leaderEpoch())
                .setPosition(1)
                .build();
        Command<Boolean> election = isReplicated ? new ElectByPosition(List.of(position)) : new GrantLeaderless();

        cluster.decider.run(election);
        assertThat(cluster.at(0).leader()).isEqualTo(PartitionState.NONE);
        cluster.decider.hold(FencingHold.NONE);
        cluster.decider.run(election);
        assertThat(cluster.at(0).leader()).isEqualTo(stale);
    }

    @Test
    void aHandOverRecordsThatItPassedOverASilentBroker() {
        DurableCluster cluster = new DurableCluster(5, 1, 2, FailurePolicy.newBuilder());
        int leader = cluster.at(0).leader();
        int silent = cluster.at(0).replica(1);
        cluster.decider.run(new MoveLeader(
                MovePartitionRequest.newBuilder().setResource("d").setTo(silent).build()));
        cluster.decider.hold(new FencingHold("3 of 5 brokers", Set.of(silent), Set.of(silent), true));

        cluster.decider.agentsWork();

        assertThat(cluster.at(0).leader()).isEqualTo(leader);
        assertThat(cluster.decider.sentence()).endsWith(FencingHold.PASSED_OVER);
    }
}
