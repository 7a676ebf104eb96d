package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.DROP;
import static io.muster.agent.core.port.CallbackKind.LEAD;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static io.muster.agent.core.port.CallbackKind.RELEASE;
import static io.muster.agent.core.port.CallbackKind.REPLICAS_CHANGED;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.CallbackKind;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.ReplicaUpdate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One replica fails or loses its data, and recovers without a restart. */
class AgentReplicaFailureTest {
    private final AgentRig rig = new AgentRig();

    private Partition partition() {
        return new Partition("log", rig.log.at("log", 0).resource().id(), 0);
    }

    private void fail(boolean dataLost) {
        rig.core.failReplica(partition(), dataLost, "bad disk", rig.nowNs);
        rig.pass(10);
    }

    private List<LostReplica> losses() {
        return rig.heartbeats().stream()
                .flatMap(heartbeat -> heartbeat.getLostReplicasList().stream())
                .toList();
    }

    private void acknowledge(LostReplica loss) {
        rig.pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence())
                .setLossesRecorded(LossesRecorded.newBuilder()
                        .setReportId(loss.getReportId())
                        .setOffset(rig.log.image().nextOffset())));
    }

    private void assertCalledAfter(long ms, CallbackKind kind) {
        rig.passWithLease(ms - 100);
        assertThat(rig.calls).isEmpty();
        rig.passWithLease(200);
        assertThat(rig.callKinds()).containsExactly(kind);
    }

    @Test
    void aLeaderStopsAtOnceAndLeadsAgainOnlyAfterPrepare() {
        rig.replicating(ME).finishCalls();
        Ownership ownership = rig.owned();

        rig.core.failReplica(partition(), false, "bad disk", rig.nowNs);

        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.heartbeatsDuring(10)).anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);
        assertThat(rig.heartbeat().getStatus().getReplicasList())
                .extracting(ReplicaUpdate::getError)
                .containsExactly("bad disk");
        assertThat(rig.finishCalls()).containsExactly(RELEASE);
        assertCalledAfter(1_000, PREPARE);
        assertThat(rig.finishCalls()).containsExactly(PREPARE, REPLICAS_CHANGED, LEAD);
        assertThat(losses()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"PREPARE", "REPLICAS_CHANGED", "LEAD"})
    void aCallbackThatDeclaresAFailureAndReturnsNormallyDoesNotUndoIt(CallbackKind during) {
        rig.replicating(ME);
        while (rig.call().kind() != during) {
            rig.returnAll();
        }

        rig.core.failReplica(partition(), false, "bad disk", rig.nowNs);

        assertThat(rig.finishCalls()).isEqualTo(during == LEAD ? List.of(LEAD, RELEASE) : List.of(during));
        assertCalledAfter(1_000, PREPARE);
    }

    private void giveUpToBroker2() {
        rig.replicating(ME).finishCalls();
        rig.owned().giveUp("its disk is full");
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);
        rig.apply(rig.log.change("log", edit -> edit.leader(NONE).releasing(ME)));
        assertThat(rig.finishCalls()).containsExactly(RELEASE, REPLICAS_CHANGED);
        rig.apply(rig.log.change("log", edit -> edit.releasing(NONE).leader(2).ready(ME, false)));
    }

    @Test
    void aLeaderThatGaveUpFollowsOnlyAfterItsBackoff() {
        giveUpToBroker2();

        assertCalledAfter(4_000, REPLICAS_CHANGED);
    }

    @Test
    void aLeaderThatGaveUpFollowsAtOnceIfWritesNeedIt() {
        giveUpToBroker2();
        rig.apply(rig.log.alter("log", rig.log.failures.toBuilder().setMinReady(2)));

        assertThat(rig.callKinds()).containsExactly(REPLICAS_CHANGED);
    }

    @Test
    void aRunningPrepareIsCancelled() {
        rig.replicating(2);
        fail(false);

        assertThat(rig.cancelled).containsExactly(rig.call());
        rig.returnAll();
        assertCalledAfter(1_000, PREPARE);
    }

    @Test
    void theBackoffGrowsAcrossRecoveriesAndResetsWhenTheReplicaIsStable() {
        rig.replicating(2).finishCalls();
        for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 60, 60}) {
            fail(false);
            fail(false);
            assertCalledAfter(seconds * 1_000L, PREPARE);
            rig.finishCalls();
        }
        rig.passWithLease(61_000);
        fail(false);
        assertCalledAfter(1_000, PREPARE);
    }

    @Test
    void aFollowersViewIsRetriedWithBackoff() {
        rig.replicating(2).returnAll();
        for (long ms : new long[] {1_000, 2_000}) {
            rig.returns(rig.call(), new IllegalStateException("no thread"));
            assertCalledAfter(ms, REPLICAS_CHANGED);
        }
        assertThat(rig.finishCalls()).hasSize(1);
    }

    @Test
    void lostDataIsPreparedOnlyWhenTheImageHasTheAcknowledgedRecord() {
        rig.replicating(2).finishCalls();
        rig.apply(rig.log.change("log", edit -> edit.ready(ME, false)));
        rig.finishCalls();
        fail(false);
        fail(true);
        fail(true);
        rig.passWithLease(5_000);
        rig.apply(rig.log.change("log", edit -> edit.ready(ME, true))); // an admission was in flight
        var recorded = rig.log.change("log", edit -> edit.ready(ME, false));

        assertThat(losses()).hasSize(1);
        acknowledge(losses().get(0));
        assertThat(rig.calls).isEmpty();
        rig.apply(recorded);
        acknowledge(losses().get(0));
        assertThat(rig.finishCalls()).containsExactly(PREPARE, REPLICAS_CHANGED);

        fail(true);
        rig.passWithLease(10_000);
        acknowledge(losses().get(0));
        assertThat(rig.calls).as("the next loss needs its own acknowledgement").isEmpty();
    }

    @Test
    void aLossIsReportedAgainToTheNextController() {
        rig.replicating(2).finishCalls();
        fail(true);
        rig.core.disconnected(rig.stream, "the controller died", rig.nowNs);
        rig.renewAfterReconnect();

        assertThat(losses()).hasSize(2);
    }

    @Test
    void aLossDeclaredBeforeTheRegistrationKeepsTheBrokerFenced() {
        rig.log.register(ME, "earlier");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.log.create("log", StateKind.STATE_DURABLE, 1, ME, ME);
        rig.log.change("log", edit -> edit.leader(NONE), rig.log.state(ME, BrokerState.FENCED));
        rig.core.start(rig.nowNs);
        fail(true);
        rig.connect();
        rig.log.register(ME, "inc-1");
        rig.feedAll();
        rig.registered(rig.log.epoch(ME));
        rig.passWithLease(2_000);

        assertThat(losses()).hasSize(1);
        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeats()).noneMatch(Heartbeat::getWantsUnfenced);
        acknowledge(losses().get(0));
        assertThat(rig.heartbeatsDuring(600)).anyMatch(Heartbeat::getWantsUnfenced);
    }

    @Test
    void aLostReplicaIsStillDroppedAndALateDeclarationIsIgnored() {
        rig.replicating(2).finishCalls();
        fail(true);
        rig.apply(rig.log.change("log", edit -> edit.dropReplica(ME)));
        assertThat(rig.finishCalls()).containsExactly(DROP);
        fail(true);

        assertThat(losses()).hasSize(1);
        assertThat(rig.core.replicaCounts().replicas()).isZero();
    }
}
