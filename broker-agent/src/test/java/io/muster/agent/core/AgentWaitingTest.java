package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a planned hand-over of a leased partition waits for, and what ends the wait. */
class AgentWaitingTest {
    private AgentRig rig = new AgentRig();

    private void revoke() {
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
    }

    private boolean acknowledgesWithin(long ms) {
        return rig.heartbeatsDuring(ms).stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    @Test
    void anOperatorsMoveWaitsForAnActionWhichIsThenConfirmed() throws Exception {
        Ownership ownership = rig.leading(1, ME, 2).owned();

        boolean wasOvertaken = ownership.guardAndConfirm(() -> {
            revoke();
            rig.passWithLease(10);
            assertThat(rig.call(Callback.Release.class).timeLeft()).hasSeconds(1);
            rig.returnAll();
            ownership.giveUp("too late to be a failure");
            return acknowledgesWithin(600_000);
        });

        assertThat(wasOvertaken).isFalse();
        rig.core.ownershipChanged((OwnershipHandle) ownership, rig.nowNs);
        assertThat(acknowledgesWithin(100)).isTrue();
    }

    @Test
    void aReleaseTimeoutAboveFiveMinutesExtendsTheWaitForACallback() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setReleaseTimeoutMs(400_000)));
        revoke();

        assertThat(acknowledgesWithin(400_000)).isFalse();
        assertThat(acknowledgesWithin(2_200)).isTrue();
    }

    @Test
    void aFenceEndsTheWait() {
        rig.leading(1, ME, 2).owned().hold();
        revoke();
        assertThat(acknowledgesWithin(20_000)).isFalse();

        rig.apply(rig.log.setState(ME, BrokerState.FENCED));

        assertThat(acknowledgesWithin(2_200)).isTrue();
    }

    @Test
    void aReplicatedPartitionAlsoWaitsBelowItsMinimum() {
        rig.replicating(ME).finishCalls();
        rig.apply(rig.log.alter(
                "log", FailurePolicy.newBuilder().setReplicated(true).setMinReady(2)));
        rig.owned().hold();
        rig.apply(rig.log.change("log", edit -> edit.leader(NONE).releasing(ME).target(2)));
        assertThat(acknowledgesWithin(20_000)).isFalse();

        rig.apply(rig.log.change("log", edit -> edit.ready(ME, false)));

        assertThat(acknowledgesWithin(20_000)).isFalse();
    }

    @Test
    void aStopAwaitsTheWorkOfLeasedPartitionsUntilItFails() {
        Ownership ownership = rig.leading(1, ME, 2).owned();
        ownership.hold();
        rig.core.leave(rig.nowNs);
        rig.passWithLease(20_000);
        assertThat(rig.core.awaitedByStop(rig.nowNs)).containsExactly(ownership.partition());

        rig.core.failReplica(ownership.partition(), false, "its job hangs", rig.nowNs);
        rig.tick();

        assertThat(rig.core.awaitedByStop(rig.nowNs)).isEmpty();
    }

    private Ownership beginLead() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);
        return rig.owned();
    }

    private void leadThrows() {
        rig.core.callbackReturned(rig.calls.removeFirst().id(), new IllegalStateException("planted"), rig.nowNs);
    }

    private void lapse() {
        rig.passWithLease(600);
        rig.freeze(2_100);
    }

    private void renew() {
        rig.tick();
        rig.renewAfterReconnect();
    }

    @Test
    void aStopWithANewLeaseAwaitsAnActionFromBeforeTheGap() {
        Ownership ownership = rig.leading(1, ME, 2).owned();
        ownership.hold();
        lapse();
        rig.core.leave(rig.nowNs);
        assertThat(rig.core.awaitedByStop(rig.nowNs)).isEmpty();

        rig.pass(600);
        rig.grant(rig.promise().setAppliedOffset(rig.log.image().nextOffset() + 1)); // the feed is behind

        assertThat(rig.core.awaitedByStop(rig.nowNs)).containsExactly(ownership.partition());
    }

    @Test
    void aStopAwaitsALeadUntilItsTimeout() {
        Ownership ownership = beginLead();

        rig.core.leave(rig.nowNs);

        rig.passWithLease(20_000);
        assertThat(rig.core.awaitedByStop(rig.nowNs)).containsExactly(ownership.partition());
        rig.passWithLease(15_000);
        assertThat(rig.core.awaitedByStop(rig.nowNs)).isEmpty();
    }

    @Test
    void anActionInsideLeadIsAwaitedBeyondTheLeadTimeout() {
        beginLead().hold();
        revoke();

        assertThat(acknowledgesWithin(400_000)).isFalse();
    }

    @Test
    void aLeadTimeoutAboveFiveMinutesCounts() {
        beginLead();
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setLeadTimeoutMs(400_000)));
        revoke();

        assertThat(acknowledgesWithin(395_000)).isFalse();
        assertThat(acknowledgesWithin(10_000)).isTrue();
    }

    @Test
    void aLeadThatThrowsOverridesItsActions() {
        beginLead().hold();
        leadThrows();
        revoke();

        assertThat(acknowledgesWithin(3_200)).isTrue();
    }

    @Test
    void aLeadThatThrowsBecauseOfALapseOverridesNothing() {
        beginLead().hold();
        lapse();
        leadThrows();
        renew();
        revoke();

        assertThat(acknowledgesWithin(60_000)).isFalse();
    }

    @Test
    void aGiveUpOverridesTheActionsOfAValidOwnership() {
        Ownership ownership = rig.leading(1, ME, 2).owned();
        ownership.hold();
        ownership.giveUp("its job hangs");
        revoke();

        assertThat(acknowledgesWithin(3_200)).isTrue();
    }

    @Test
    void aLeaderThatMusterMakesResignKeepsItsActions() {
        var ownership = (OwnershipHandle) rig.leading(1, ME, 2).owned();
        ownership.hold();
        ownership.resign("no follower has replicated from it");
        revoke();

        assertThat(acknowledgesWithin(60_000)).isFalse();
    }

    @Test
    void anActionOutlastsALapseAndIsThenConfirmed() throws Exception {
        Ownership ownership = rig.leading(1, ME, 2).owned();

        List<Heartbeat> meanwhile = ownership.guardAndConfirm(() -> {
            lapse();
            ownership.giveUp("a step was refused");
            renew();
            assertThat(rig.finishCalls()).containsExactly(CallbackKind.RELEASE);
            return rig.heartbeatsDuring(400_000);
        });

        assertThat(meanwhile)
                .allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0)
                .flatExtracting(heartbeat -> heartbeat.getStatus().getReplicasList())
                .noneMatch(replica -> replica.getState() == ReplicaStatus.State.STUCK);
        assertThat(ownership.saveCheckpoint(new byte[1]).toCompletableFuture()).isNotDone();
    }

    @Test
    void aHandOverCanStillSaveAfterASuspension() {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 30_000L));
        Ownership ownership = rig.leading(1, ME, 2).owned();
        ownership.hold();
        revoke();
        rig.passWithLease(5_000);
        rig.returnAll();

        lapse();
        renew();

        assertThat(ownership.saveCheckpoint(new byte[1]).toCompletableFuture()).isNotDone();
        assertThat(acknowledgesWithin(60_000)).isFalse();
    }

    @Test
    void aReleaseThatHangsAfterALapseFailsAfterFiveMinutes() {
        rig.leading(1, ME, 2);
        lapse();
        renew();

        assertThat(rig.heartbeatsDuring(295_000)).allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0);
        assertThat(rig.heartbeatsDuring(15_000)).anyMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 1);
    }
}
