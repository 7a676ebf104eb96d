package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.BrokerPace;
import io.muster.rpc.v1.HandOverRequest;
import io.muster.rpc.v1.HandOverRequests;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.StatusUpdate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a broker tells the controller about planned hand-overs: its consent, its pace, and the releases of a stop. */
class AgentHandOverTest {
    private final AgentRig rig = new AgentRig();

    private void ask(long id, long epoch) {
        rig.down(SessionDown.newBuilder()
                .setHandOverRequests(HandOverRequests.newBuilder()
                        .addRequests(HandOverRequest.newBuilder()
                                .setId(id)
                                .setResourceId(partition().resourceId())
                                .setLeaderEpoch(epoch)))
                .build());
    }

    private List<Long> agreedAfter(long ms) {
        rig.passWithLease(ms);
        return rig.heartbeats().stream()
                .flatMap(heartbeat -> heartbeat.getAgreedHandOversList().stream())
                .toList();
    }

    private BrokerPace pace() {
        return rig.heartbeats().stream()
                .map(Heartbeat::getStatus)
                .filter(StatusUpdate::hasPace)
                .map(StatusUpdate::getPace)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private boolean releasesWithin(long ms) {
        return rig.heartbeatsDuring(ms).stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    @Test
    void itAgreesOnceWhenItsActionHasEnded() {
        Ownership ownership = rig.leading(1, ME, 2).owned();
        Ownership.Hold job = ownership.hold();
        ask(7, ownership.epoch());
        assertThat(agreedAfter(90_000)).isEmpty();

        job.close();
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);

        assertThat(agreedAfter(10)).containsExactly(7L);
        assertThat(agreedAfter(10_000)).containsExactly(7L);
        assertThat(ownership.isValid()).isTrue();
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aRequestForAnotherEpochIsIgnored() {
        Ownership ownership = rig.leading(1, ME, 2).owned();
        ask(7, ownership.epoch() + 1);
        assertThat(agreedAfter(5_000)).isEmpty();
    }

    @Test
    void aRunningLeadIsAwaited() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        ask(7, rig.owned().epoch());
        assertThat(agreedAfter(20_000)).isEmpty();
        rig.returnAll();
        assertThat(agreedAfter(200)).as("its first job may be about to begin").isEmpty();
        assertThat(agreedAfter(600)).containsExactly(7L);
    }

    @Test
    void aLeadThatIsAboutToBeginIsAwaited() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        ask(
                7,
                rig.log
                        .image()
                        .partition(partition().resourceId(), 0)
                        .orElseThrow()
                        .leaderEpoch());
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
        assertThat(agreedAfter(1_000)).isEmpty();

        rig.returnAll();
        assertThat(agreedAfter(10)).isEmpty();

        rig.returnAll();
        assertThat(agreedAfter(200)).as("its first job may be about to begin").isEmpty();
        assertThat(agreedAfter(600)).containsExactly(7L);
    }

    @Test
    void aPartitionCountsAsStartingUntilItIsServedOrStuck() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 3, ME, ME));
        rig.returnAll();
        rig.queued.add(rig.call());
        rig.passWithLease(1_000);
        assertThat(pace().getSettledLeaders()).isZero();
        assertThat(pace().getLeadWindow()).isEqualTo(32);

        rig.returns(rig.calls.get(0), null);
        rig.pass(10);
        assertThat(pace().getSettledLeaders()).as("reported at once").isEqualTo(1);

        rig.passWithLease(10_000);
        assertThat(pace().getSettledLeaders()).as("a queued call is not stuck").isEqualTo(2);
    }

    @Test
    void aStopIsPacedUntilItHurries() {
        rig.leading(1, ME, 2).core.stop(rig.nowNs);
        rig.pass(10);
        assertThat(pace().getPacesStop()).isTrue();
        rig.core.hurry();
        rig.pass(10);
        assertThat(pace().getPacesStop()).isFalse();
    }

    private Ownership.Hold stopDuringAJob() {
        Ownership.Hold job = rig.leading(1, ME, 2).owned().hold();
        rig.core.stop(rig.nowNs);
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
        rig.passWithLease(500);
        rig.returnAll();
        assertThat(releasesWithin(20_000)).isFalse();
        rig.core.leave(rig.nowNs);
        assertThat(releasesWithin(20_000)).isFalse();
        return job;
    }

    @Test
    void aStopKeepsTheLeaseUntilTheJobEnds() {
        stopDuringAJob().close();
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);
        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.LEFT);
    }

    @Test
    void aBrokerThatLeavesDuringAJobIsNoFailedLeader() {
        rig.leading(1, ME, 2).owned().hold();
        rig.core.leave(rig.nowNs);
        rig.returnAll();
        assertThat(rig.heartbeatsDuring(20_000)).allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0);
    }

    @Test
    void theShutdownTimeoutEndsThatWait() {
        stopDuringAJob();
        rig.core.quit(rig.nowNs);
        rig.passWithLease(2_100);
        assertThat(rig.core.isOver(rig.nowNs)).isTrue();
    }

    @Test
    void aFailedReplicaIsNotAwaited() {
        stopDuringAJob();
        rig.core.failReplica(partition(), false, "its job hangs", rig.nowNs);
        assertThat(releasesWithin(3_000)).isTrue();
    }

    private Partition partition() {
        return new Partition(
                "orders", rig.log.image().resource("orders").orElseThrow().id(), 0);
    }

    @Test
    void withoutAControllerAStopEndsWithTheLease() {
        rig.leading(1, ME, 2).core.stop(rig.nowNs);
        rig.core.disconnected(rig.stream, "connection refused", rig.nowNs);
        rig.pass(1_500);
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPING);
        rig.pass(600);
        rig.returnAll();
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
    }
}
