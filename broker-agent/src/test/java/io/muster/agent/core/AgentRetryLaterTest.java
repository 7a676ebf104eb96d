package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.LEAD;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.RetryLater;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An application that says "not yet". */
class AgentRetryLaterTest {
    private final AgentRig rig = new AgentRig();

    private static RetryLater notYet(long ms) {
        return new RetryLater(Duration.ofMillis(ms), "the store is locked");
    }

    private void leadUnderWay() {
        rig.active();
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(LEAD);
    }

    /** Lets time pass with a lease. */
    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            rig.pass(Math.min(500, ms - passed));
            rig.renewAfterReconnect();
        }
    }

    @Test
    void leadIsAskedAgainAfterThePauseAndNobodyIsBlamed() {
        leadUnderWay();
        for (int i = 0; i < 20; i++) {
            rig.returns(rig.call(), notYet(400));
            assertThat(rig.calls).isEmpty();
            assertThat(rig.core.replicaCounts().waiting()).isEqualTo(1);
            assertThat(rig.core.replicaCounts().failing()).isZero();
            pass(500);
            assertThat(rig.callKinds()).containsExactly(LEAD);
        }
        rig.returnAll();
        assertThat(rig.core.replicaCounts().waiting()).isZero();
        assertThat(rig.heartbeats())
                .allSatisfy(h -> assertThat(h.getFailedLeadsList()).isEmpty());
    }

    @Test
    void ownershipHoldsWhileLeadWaits() throws Exception {
        leadUnderWay();
        rig.returns(rig.call(), notYet(400));
        assertThat(rig.owned().guard(() -> "acted")).isEqualTo("acted");
    }

    @Test
    void whoIsRelievedOfTheLeadershipWaitsNoMore() {
        leadUnderWay();
        rig.returns(rig.call(), notYet(60_000));
        rig.apply(rig.log.change("orders", e -> e.leader(PartitionState.NONE).releasing(ME)));
        assertThat(rig.core.replicaCounts().waiting()).isZero();
        rig.apply(rig.log.change("orders", e -> e.releasing(PartitionState.NONE).leader(ME)));
        assertThat(rig.callKinds()).containsExactly(LEAD);
    }

    @Test
    void prepareMayWaitToo() {
        rig.active();
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, -1, ME));
        rig.returns(rig.call(), notYet(400));
        assertThat(rig.core.replicaCounts().waiting()).isEqualTo(1);
        pass(500);
        assertThat(rig.callKinds()).containsExactly(PREPARE);
    }

    @Test
    void afterItsPatienceEachNotYetIsAFailureAsAnyOther() {
        leadUnderWay();
        rig.returns(rig.call(), notYet(60_000));
        for (int minute = 1; minute <= 5; minute++) {
            pass(60_500);
            assertThat(rig.callKinds()).containsExactly(LEAD);
            assertThat(rig.core.replicaCounts().failing()).isZero();
            rig.returns(rig.call(), notYet(60_000));
        }
        assertThat(rig.core.replicaCounts().failing()).isEqualTo(1);
        assertThat(rig.core.replicaCounts().waiting()).isZero();
        for (int i = 0; i < 2; i++) {
            pass(4_000);
            rig.returns(rig.call(), notYet(60_000));
        }
        pass(500);
        assertThat(rig.heartbeats())
                .anySatisfy(h -> assertThat(h.getFailedLeadsList())
                        .singleElement()
                        .satisfies(lead -> assertThat(lead.getReason()).contains("the store is locked")));
    }

    @Test
    void pausesAreKeptWithinLimits() {
        assertThat(new RetryLater(Duration.ofSeconds(-1)).pause()).isEqualTo(RetryLater.SHORTEST);
        assertThat(new RetryLater(Duration.ofSeconds(Long.MAX_VALUE)).pause()).isEqualTo(RetryLater.LONGEST);
        assertThat(new RetryLater(Duration.ofSeconds(2)).pause()).isEqualTo(Duration.ofSeconds(2));
    }
}
