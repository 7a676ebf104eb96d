package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PrepareProgress;
import org.junit.jupiter.api.Test;

/** Cancellation and progress of {@code prepare}. */
class AgentPreparationTest {
    private final AgentRig rig = new AgentRig().active();

    private PreparationHandle preparing() {
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, NONE, ME));
        return rig.call(Callback.Prepare.class).preparation();
    }

    @Test
    void aPrepareThatIsNoLongerWantedIsCancelledAndWhatItBuiltIsDropped() {
        PreparationHandle preparation = preparing();
        assertThat(preparation.start()).isTrue();

        rig.apply(rig.log.delete("orders"));

        assertThat(preparation.isCancelled()).isTrue();
        assertThat(rig.cancelled).containsExactly(rig.call());
        rig.returns(rig.call(), new InterruptedException());
        assertThat(rig.callKinds()).containsExactly(CallbackKind.DROP);
        assertThat(rig.core.replicaCounts().failing()).isZero();
    }

    @Test
    void withoutAPrepareMethodANewReplicaLeadsAtOnce() {
        rig.hasPrepare = false;

        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));

        assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);
    }

    @Test
    void withoutAPrepareMethodAnAddedReplicaIsReportedReadyAndLaterDropped() {
        rig.hasPrepare = false;
        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, NONE, 2));

        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));
        rig.pass(10);

        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeat().getBecameReadyCount()).isOne();
        rig.apply(rig.log.delete("orders"));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.DROP);
    }

    @Test
    void aDurableReplicaTakesEveryStepEvenWithoutAPrepareMethod() {
        rig.hasPrepare = false;

        rig.apply(rig.log.create("orders", StateKind.STATE_DURABLE, 1, ME, ME));

        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }

    @Test
    void aPrepareThatNeverBeganNeedsNoDrop() {
        PreparationHandle preparation = preparing();
        rig.apply(rig.log.delete("orders"));

        assertThat(preparation.start()).isFalse();
        rig.returns(rig.call(), new IllegalStateException("cancelled"));

        assertThat(rig.calls).isEmpty();
        assertThat(rig.core.replicaCounts().replicas()).isZero();
    }

    @Test
    void aCancelledPrepareThatReturnsNormallyIsNotReady() {
        rig.apply(rig.log.register(2, "other"));
        assertThat(preparing().start()).isTrue();
        rig.apply(rig.log.change("orders", edit -> edit.addReplica(2).dropReplica(ME)));
        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));

        rig.returnAll();
        rig.pass(10);

        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getBecameReadyCount() == 0);
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }

    @Test
    void aBrokerThatLeavesCancelsItsPreparesAndDropsNothing() {
        PreparationHandle preparation = preparing();
        assertThat(preparation.start()).isTrue();

        rig.core.leave(rig.nowNs);
        rig.tick();

        assertThat(preparation.isCancelled()).isTrue();
        rig.returns(rig.call(), new InterruptedException());
        assertThat(rig.calls).isEmpty();
        assertThat(rig.core.state()).isEqualTo(AgentState.STOPPED);
    }

    @Test
    void progressIsReportedUntilTheCallEnds() {
        PreparationHandle preparation = preparing();
        preparation.reportProgress(1, 10);
        preparation.reportProgress(4, 10);
        assertThatThrownBy(() -> preparation.reportProgress(11, 10)).hasMessageContaining("orders/0 is 11 of 10");

        rig.passWithLease(1_000);
        assertThat(rig.heartbeats())
                .flatExtracting(Heartbeat::getPreparingList)
                .extracting(PrepareProgress::getDone)
                .containsExactly(4L);

        rig.returnAll();
        rig.sent.clear();
        rig.pass(900);
        assertThat(rig.heartbeats()).isNotEmpty().allMatch(heartbeat -> heartbeat.getPreparingCount() == 0);
    }
}
