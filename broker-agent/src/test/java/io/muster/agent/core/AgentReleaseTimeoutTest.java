package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.Heartbeat;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** After a failure, a release that takes too long delays its own partition, for a limited time, and nothing else. */
class AgentReleaseTimeoutTest {
    private final AgentRig rig = new AgentRig().leading(1, ME, 2);
    private final Ownership ownership = rig.owned();

    private void revoke() {
        rig.core.ownerships().stream()
                .filter(each -> each.partition().equals(ownership.partition()))
                .forEach(each -> each.giveUp("its link is down"));
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
    }

    private boolean hasAcknowledged() {
        return rig.heartbeats().stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    @Test
    void aReleaseThatHangsIsAcknowledgedAfterTheTimeoutAndTheRestOfItsLease() {
        rig.apply(rig.log.create("bystander", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.returnAll();
        revoke();

        rig.passWithLease(2_400);
        assertThat(hasAcknowledged()).isFalse();
        rig.passWithLease(700);

        assertThat(hasAcknowledged()).isTrue();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
        assertThat(rig.core.ownerships()).singleElement().matches(Ownership::isValid);
    }

    @Test
    void anActionThatOutlastsTheHandOverIsNotConfirmed() {
        assertThatThrownBy(() -> ownership.guardAndConfirm(() -> {
                    revoke();
                    rig.returnAll();
                    rig.passWithLease(3_100);
                    assertThat(hasAcknowledged()).isTrue();
                    return 1;
                }))
                .isInstanceOf(NotOwnerException.class);

        assertThat(rig.core.hasLease()).isTrue();
    }

    @Test
    void aReplicaThatStillHangsIsNotReadyAndFailsToLeadIfItIsGrantedAgain() {
        revoke();
        rig.passWithLease(3_100);
        assertThat(rig.heartbeats()).anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() > 0);

        rig.apply(rig.log.change("orders", edit -> edit.releasing(NONE).leader(ME)));
        rig.passWithLease(2_800);
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0);
        rig.passWithLease(1_200);

        assertThat(rig.heartbeats())
                .flatExtracting(Heartbeat::getFailedLeadsList)
                .anyMatch(failed -> failed.getReason().contains("has not returned"));
    }

    @Test
    void aDurableReplicaThatHangsStaysReady() {
        rig.apply(rig.log.create("ledger", StateKind.STATE_DURABLE, 1, ME, ME, 2));
        rig.returnAll();
        rig.returnAll();
        rig.core.ownerships().get(1).giveUp("its link is down");
        rig.apply(rig.log.change("ledger", edit -> edit.leader(NONE).releasing(ME)));
        assertThat(rig.log.at("ledger", 0).isReady(ME)).isTrue();

        rig.passWithLease(10_000);

        assertThat(hasAcknowledged()).isTrue();
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 0);
    }

    @Test
    void aResourceMayAllowMinutes() throws Exception {
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setReleaseTimeoutMs(120_000)));

        int result = ownership.guardAndConfirm(() -> {
            revoke();
            assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(Duration.ofMinutes(2));
            rig.passWithLease(119_000);
            return 7;
        });

        assertThat(result).isEqualTo(7);
        assertThat(hasAcknowledged()).isFalse();
        rig.returnAll();
        rig.pass(10);
        assertThat(hasAcknowledged()).isTrue();
    }

    @Test
    void aPartitionThatComesBackIsLedOnlyAfterItsReleaseHasReturned() {
        revoke();
        rig.passWithLease(3_100);
        rig.apply(rig.log.change("orders", edit -> edit.releasing(NONE).leader(ME)));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);

        rig.returnAll();
        rig.returnAll();
        rig.sent.clear();
        revoke();
        rig.pass(600);

        assertThat(hasAcknowledged()).as("the next release has its own timeout").isFalse();
    }
}
