package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.DROP;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static io.muster.agent.core.port.CallbackKind.PROPERTIES_CHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.Callback;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The retries of a {@code drop} or {@code propertiesChanged} that throws. */
class AgentFailedCallTest {
    private final AgentRig rig = new AgentRig();

    private void fail() {
        rig.returns(rig.call(), new IOException("the file is in use"));
    }

    private void failADrop() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, PartitionState.NONE, ME));
        rig.finishCalls();
        rig.apply(rig.log.delete("orders"));
        assertThat(rig.callKinds()).containsExactly(DROP);
        fail();
    }

    @Test
    void aDropIsRepeatedWithBackoffUntilItReturns() {
        failADrop();

        rig.passWithLease(1_000);
        assertThat(rig.callKinds()).containsExactly(DROP);
        fail();
        rig.passWithLease(1_900);
        assertThat(rig.calls).isEmpty();
        rig.passWithLease(100);
        assertThat(rig.finishCalls()).containsExactly(DROP);

        rig.passWithLease(120_000);
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aDropIsRepeatedOnlyUnderALease() {
        failADrop();

        rig.freeze(10_000);
        rig.pass(10_000);
        assertThat(rig.calls).isEmpty();

        rig.renewAfterReconnect();
        assertThat(rig.callKinds()).containsExactly(DROP);
    }

    @Test
    void aDropIsNotRepeatedAfterAPrepareOfTheSameName() {
        failADrop();

        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, PartitionState.NONE, ME));
        assertThat(rig.finishCalls()).containsExactly(PREPARE);

        rig.passWithLease(120_000);
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void propertiesChangedIsRepeatedWhileThePartitionIsServed() {
        rig.implemented.add(PROPERTIES_CHANGED);
        rig.leading(1, ME, 2).apply(rig.log.setProperty("orders", "retention", "7d"));

        for (long backoffMs = 1_000; backoffMs <= 8_000; backoffMs *= 2) {
            assertThat(rig.callKinds()).containsExactly(PROPERTIES_CHANGED);
            fail();
            assertThat(rig.heartbeatsDuring(backoffMs))
                    .allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0
                            && heartbeat.getStatus().getRollout().getFailuresCount() == 0);
        }

        assertThat(rig.call(Callback.PropertiesChanged.class).properties()).containsEntry("retention", "7d");
        rig.returnAll();
        rig.passWithLease(120_000);
        assertThat(rig.calls).isEmpty();
        assertThat(rig.owned().isValid()).isTrue();
    }
}
