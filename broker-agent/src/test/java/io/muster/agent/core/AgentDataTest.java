package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.DROP;
import static io.muster.agent.core.port.CallbackKind.LEAD;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static io.muster.agent.core.port.CallbackKind.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.BrokerState;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the agent calls {@code prepare} and {@code drop} for durable replicas. */
class AgentDataTest {
    private final AgentRig rig = new AgentRig().active();

    @BeforeEach
    void otherBrokersJoin() {
        for (int id : List.of(2, 3)) {
            rig.apply(rig.log.register(id, "other"));
            rig.apply(rig.log.setState(id, BrokerState.UNFENCED));
        }
    }

    private void create(int leader, int... replicas) {
        rig.apply(rig.log.create("d", StateKind.STATE_DURABLE, 1, leader, replicas));
    }

    private void change(UnaryOperator<PartitionEdit> edit) {
        rig.apply(rig.log.change("d", edit));
    }

    private void restore(MetadataImage backup) {
        rig.log.restore(backup);
        rig.feedAll();
        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
    }

    private List<Long> reportedEpochs() {
        rig.pass(1100);
        return rig.heartbeat().getBecameReadyList().stream()
                .flatMap(refs -> refs.getLeaderEpochsList().stream())
                .toList();
    }

    @Test
    void aPartitionThatTheBackupDoesNotKnowIsReleasedAndNotDropped() {
        MetadataImage backup = rig.log.image();
        create(ME, ME);
        rig.returnAll();
        rig.returnAll();

        restore(backup);

        assertThat(rig.callKinds()).containsExactly(RELEASE);
        rig.returnAll();
        assertThat(rig.calls).isEmpty();
        assertThat(rig.core.replicaCounts().replicas()).isZero();
    }

    @Test
    void aReplicaThatMovedHereAfterTheBackupIsNotDroppedWhenItsPrepareReturns() {
        create(2, 2);
        MetadataImage backup = rig.log.image();
        change(edit -> edit.addReplica(ME));

        restore(backup);
        rig.returnAll();

        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aReplicaIsNotDroppedAfterAllVotersWentBackToOlderDisks() {
        MetadataImage older = rig.log.image();
        create(2, 2, ME);
        rig.returnAll();
        rig.pass(600);
        rig.renew();

        rig.log.goBackTo(older);
        rig.pass(600);
        rig.renew();
        rig.log.register(4, "other");
        rig.log.register(5, "other");
        rig.feedAll();

        assertThat(rig.calls).isEmpty();
        assertThat(rig.core.replicaCounts().replicas()).isZero();
    }

    @Test
    void aReplicaThatIsRemovedByTheFirstGrantAfterARestoreIsNotDropped() {
        create(2, 2, ME);
        rig.returnAll();
        restore(rig.log.image());

        change(edit -> edit.dropReplica(ME).leader(2));

        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aReplicaThatIsRemovedLaterIsDropped() {
        create(2, 2, ME);
        rig.returnAll();
        restore(rig.log.image());
        change(edit -> edit.leader(2));

        change(edit -> edit.dropReplica(ME));

        assertThat(rig.callKinds()).containsExactly(DROP);
    }

    @Test
    void aResourceThatIsDeletedAfterARestoreIsDropped() {
        create(2, 2, ME);
        rig.returnAll();
        restore(rig.log.image());

        rig.apply(rig.log.delete("d"));

        assertThat(rig.callKinds()).containsExactly(DROP);
    }

    @Test
    void nothingIsPreparedAfterARestoreUntilThePartitionHasALeader() {
        create(2, 2);
        restore(rig.log.image());

        change(edit -> edit.addReplica(ME));
        assertThat(rig.calls).isEmpty();

        change(edit -> edit.leader(2));
        assertThat(rig.callKinds()).containsExactly(PREPARE);
    }

    @Test
    void aPrepareThatBeganUnderAnEarlierLeaderIsRepeated() {
        create(2, 2, 3);
        change(edit -> edit.addReplica(ME));
        change(edit -> edit.leader(3));

        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(PREPARE);
        assertThat(reportedEpochs()).isEmpty();

        rig.returnAll();
        assertThat(rig.heartbeat().getBecameReady(0).getLeaderEpochsList())
                .containsExactly(rig.log.at("d", 0).leaderEpoch());
    }

    @Test
    void aPrepareIsRepeatedIfItsReplicaWasRemovedAndAddedAgainMeanwhile() {
        create(2, 2, 3);
        change(edit -> edit.addReplica(ME));
        change(edit -> edit.dropReplica(ME));
        change(edit -> edit.addReplica(ME));

        rig.returnAll();

        assertThat(rig.callKinds()).containsExactly(PREPARE);
        assertThat(reportedEpochs()).isEmpty();
    }

    @Test
    void aPrepareIsRepeatedIfTheBrokerHasMissedBatchesMeanwhile() {
        create(2, 2, 3);
        change(edit -> edit.addReplica(ME));
        rig.log.change("d", edit -> edit.dropReplica(ME));
        rig.log.change("d", edit -> edit.addReplica(ME));
        rig.feedAll();

        rig.returnAll();

        assertThat(rig.callKinds()).containsExactly(PREPARE);
    }

    @Test
    void aFencedBrokerPreparesOnceWhenItIsUnfenced() {
        create(2, 2, ME);
        rig.returnAll();

        rig.apply(rig.log.change("d", edit -> edit.ready(ME, false), rig.log.state(ME, BrokerState.FENCED)));
        assertThat(rig.calls).isEmpty();

        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));
        assertThat(rig.callKinds()).containsExactly(PREPARE);
        rig.returnAll();
        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeat().getBecameReadyList()).hasSize(1);
    }

    @Test
    void anApplicationThatIsNotReadyPreparesWhileFencedAndAgainAfterwards() {
        create(2, 2, ME);
        rig.returnAll();
        rig.core.applicationReady(false, rig.nowNs);
        rig.apply(rig.log.change("d", edit -> edit.ready(ME, false), rig.log.state(ME, BrokerState.FENCED)));
        assertThat(rig.callKinds()).containsExactly(PREPARE);
        rig.returnAll();

        rig.core.applicationReady(true, rig.nowNs);
        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));

        assertThat(rig.callKinds()).containsExactly(PREPARE);
        assertThat(reportedEpochs()).isEmpty();
    }

    @Test
    void aRecreatedPartitionWaitsForTheDropOfTheOldOneWhenBothArriveInOneImage() {
        create(2, 2, ME);
        rig.returnAll();
        rig.log.delete("d");
        rig.log.create("d", StateKind.STATE_DURABLE, 1, ME, ME);

        rig.feedAll();

        assertThat(rig.callKinds()).containsExactly(DROP);
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(PREPARE);
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(LEAD);
    }

    @Test
    void theTargetOfAMoveReportsThatItsPrepareKeepsFailing() {
        create(2, 2);
        change(edit -> edit.addReplica(ME));

        for (int attempt = 1; attempt <= 3; attempt++) {
            assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 0);
            rig.returns(rig.call(), new IllegalStateException("the disk is full"));
            for (int i = 0; i < 5; i++) {
                rig.pass(500);
                rig.renew();
            }
        }

        assertThat(rig.heartbeats()).anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);
    }

    @Test
    void theLastReadyReplicaIsPreparedAgainAfterAFailureAndThenLeads() {
        create(ME, ME);

        rig.returns(rig.call(), new IllegalStateException("the disk is not mounted"));
        rig.pass(500);
        rig.renew();
        rig.pass(600);

        assertThat(rig.callKinds()).containsExactly(PREPARE);
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(LEAD);
    }
}
