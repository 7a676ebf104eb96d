package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.CallbackKind;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.EpochStart;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.SessionDown;
import org.junit.jupiter.api.Test;

/** The broker leads a partition by a batch that the quorum may have lost. */
class DivergedImageTest {
    private final AgentRig rig = new AgentRig().active();
    private final MetadataImage beforeGrant = rig.log.image();
    private final Ownership ownership;

    DivergedImageTest() {
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.finishCalls();
        ownership = rig.owned();
        assertThat(ownership.isValid()).isTrue();
    }

    private void registersWithNextController(EpochStart.Builder start) {
        rig.refuse(RefusalCode.NOT_CONTROLLER, "it does not lead", "");
        rig.connect();
        rig.down(SessionDown.newBuilder()
                .setRegistered(Registered.newBuilder()
                        .setBrokerEpoch(rig.log.epoch(ME))
                        .setLogId(rig.controllersLogId)
                        .setControllerEpoch(2)
                        .setEpochStart(start)
                        .setHeartbeatIntervalMs(500)
                        .setLeaseMs(2000))
                .build());
    }

    private static EpochStart.Builder startAt(long offset) {
        return EpochStart.newBuilder().setEpoch(2).setOffset(offset).setPreviousEpoch(1);
    }

    @Test
    void aControllerWhoseEpochBeganBelowTheImageEndsTheOwnership() {
        registersWithNextController(startAt(beforeGrant.nextOffset()));

        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.reloaded).hasSize(1);
    }

    @Test
    void theSameImageFromAnotherVoterIsRejectedAgain() {
        registersWithNextController(startAt(beforeGrant.nextOffset()));

        rig.feedAll();
        rig.passWithLease(1000);

        assertThat(rig.reloaded).hasSize(2);
        assertThat(rig.finishCalls()).doesNotContain(CallbackKind.LEAD);
    }

    @Test
    void aControllerThatHasTheImageOrIsOfTheLastReleaseEndsNothing() {
        registersWithNextController(startAt(rig.log.image().nextOffset()));
        registersWithNextController(startAt(rig.log.image().nextOffset() + 5));
        registersWithNextController(EpochStart.newBuilder());

        assertThat(ownership.isValid()).isTrue();
        assertThat(rig.reloaded).isEmpty();
    }

    @Test
    void afterTheFeedsNoticeItLeadsNothingAndTakesAnOlderImage() {
        rig.core.feedDiverged(rig.nowNs);
        assertThat(ownership.isValid()).isFalse();
        rig.apply(rig.log.setProperty("orders", "lost", "too"));
        rig.passWithLease(1000);
        assertThat(rig.finishCalls()).contains(CallbackKind.RELEASE).doesNotContain(CallbackKind.LEAD);

        rig.log.goBackTo(beforeGrant);
        rig.feedAll();
        rig.passWithLease(1000);

        assertThat(rig.core.image()).isSameAs(beforeGrant);
        assertThat(rig.finishCalls()).doesNotContain(CallbackKind.LEAD);
    }

    @Test
    void itIsUnhealthyUntilTheControllerHasFencedIt() {
        rig.core.feedDiverged(rig.nowNs);
        rig.log.goBackTo(beforeGrant);
        rig.feedAll();
        rig.passWithLease(600);
        assertThat(rig.heartbeat().getUnhealthyReason()).contains("the quorum has lost");

        rig.apply(rig.log.setState(ME, BrokerState.FENCED));
        rig.passWithLease(600);

        assertThat(rig.heartbeat().getUnhealthyReason()).isEmpty();
        assertThat(rig.heartbeat().getWantsUnfenced()).isTrue();
    }

    @Test
    void withoutAFenceItLeadsAgainOnlyAfterThreeSessionTimeouts() {
        rig.core.feedDiverged(rig.nowNs);
        rig.feedAll();
        rig.passWithLease(8_000);
        assertThat(rig.finishCalls()).doesNotContain(CallbackKind.LEAD);

        rig.passWithLease(2_000);

        assertThat(rig.finishCalls()).contains(CallbackKind.LEAD);
        assertThat(rig.heartbeat().getUnhealthyReason()).isEmpty();
    }
}
