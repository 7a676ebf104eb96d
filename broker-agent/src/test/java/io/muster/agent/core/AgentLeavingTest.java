package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.AgentRig.MS;
import static io.muster.agent.core.port.CallbackKind.LEAD;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static io.muster.agent.core.port.CallbackKind.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.AgentState;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.RefusalCode;
import org.junit.jupiter.api.Test;

/** When an agent that must end is over: from then on its process may close its port, which proves to others that it owns nothing. */
class AgentLeavingTest {
    private final AgentRig rig = new AgentRig();

    private boolean isOver() {
        return rig.core.isOver(rig.nowNs);
    }

    /** A guarded action of "orders/0" begins, the agent quits in the middle of it, then {@code rest} happens, still inside. */
    private void quitInsideAGuardedAction(Runnable rest) throws Exception {
        String done = rig.owned().guard(() -> {
            rig.core.quit(rig.nowNs);
            rig.tick();
            rest.run();
            return "done";
        });
        assertThat(done).isEqualTo("done");
    }

    @Test
    void isOverWhenTheLastGuardedActionHasEndedAndReleaseHasReturned() throws Exception {
        rig.leading(1, ME);
        quitInsideAGuardedAction(() -> {
            assertThat(rig.callKinds()).containsExactly(RELEASE);
            rig.returnAll();
            rig.pass(500);
            assertThat(isOver()).isFalse();
        });
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);
        assertThat(isOver()).isTrue();
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
    }

    @Test
    void takesNoFurtherLeaseSoThatItComesToAnEnd() throws Exception {
        rig.leading(1, ME);
        long untilNs = rig.core.leaseUntilNs();
        quitInsideAGuardedAction(() -> {
            for (int i = 0; i < 19; i++) {
                rig.pass(100);
                rig.renew();
                assertThat(isOver()).isFalse();
            }
            assertThat(rig.core.leaseUntilNs()).isEqualTo(untilNs);
            rig.pass(110);
            assertThat(isOver()).isTrue();
        });
    }

    @Test
    void anActionThatBeganJustBeforeHasTheTimeOfOneLeaseAlthoughTheLeaseIsNearlyOver() throws Exception {
        rig.leading(1, ME);
        rig.nowNs = rig.core.leaseUntilNs() - 100 * MS;
        quitInsideAGuardedAction(() -> {
            rig.freeze(1950);
            rig.tick();
            assertThat(isOver()).isFalse();
            rig.freeze(100);
            rig.tick();
            assertThat(isOver()).isTrue();
        });
    }

    @Test
    void aReleaseThatHangsIsWaitedForUntilTheLeaseIsOver() {
        rig.leading(1, ME);
        rig.core.quit(rig.nowNs);
        rig.tick();
        assertThat(rig.callKinds()).containsExactly(RELEASE);
        rig.pass(1500);
        assertThat(isOver()).isFalse();
        rig.pass(600);
        assertThat(isOver()).isTrue();
    }

    @Test
    void aPrepareThatHangsIsNotWaitedFor() {
        rig.active();
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, -1, ME));
        assertThat(rig.callKinds()).containsExactly(PREPARE);
        rig.core.quit(rig.nowNs);
        assertThat(isOver()).isTrue();
    }

    @Test
    void aLeadThatHangsIsWaitedForUntilTheLeaseIsOver() {
        rig.active();
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        assertThat(rig.callKinds()).containsExactly(LEAD);
        rig.core.quit(rig.nowNs);
        rig.pass(1500);
        assertThat(isOver()).isFalse();
        rig.pass(600);
        assertThat(isOver()).isTrue();
    }

    @Test
    void whoIsRefusedAtItsFirstJoinIsOverAtOnce() {
        rig.core.start(rig.nowNs);
        rig.settings
                .voters()
                .configured()
                .forEach(server -> rig.refuseNext(RefusalCode.WRONG_CLUSTER, "another cluster", ""));
        assertThat(rig.core.state()).isEqualTo(AgentState.FAILED);
        assertThat(isOver()).isTrue();
    }

    @Test
    void anAbandonedCoreIsDrainedWhenItsActionsAre() throws Exception {
        rig.leading(2, ME);
        assertThat(rig.core.isDrained()).isFalse();
        rig.owned().guard(() -> {
            rig.core.abandon();
            assertThat(rig.core.isDrained()).isFalse();
            return "";
        });
        assertThat(rig.core.isDrained()).isTrue();
        assertThat(rig.core.hasLease()).isFalse();
    }
}
