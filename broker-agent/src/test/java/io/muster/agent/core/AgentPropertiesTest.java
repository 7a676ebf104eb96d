package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.PROPERTIES_CHANGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.Callback;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leaders and standbys are told of changed properties. */
class AgentPropertiesTest {
    private final AgentRig rig = new AgentRig();

    private void set(String url) {
        rig.apply(rig.log.setProperty("log", "url", url));
    }

    @ParameterizedTest
    @ValueSource(ints = {ME, 2})
    void changesDuringACallAreCoalescedEvenIfItThrows(int leader) {
        rig.implemented.add(PROPERTIES_CHANGED);
        assertThat(rig.replicating(leader).finishCalls()).doesNotContain(PROPERTIES_CHANGED);

        set("a");
        rig.returns(rig.call(), null); // the view
        assertThat(rig.call(Callback.PropertiesChanged.class).properties()).isEqualTo(Map.of("url", "a"));
        assertThat(rig.call().epoch().isPresent())
                .as("the log has a leader's epoch")
                .isEqualTo(leader == ME);
        set("b");
        set("c");
        assertThat(rig.callKinds()).containsExactly(PROPERTIES_CHANGED);
        rig.returns(rig.call(), new IllegalStateException("bad url"));
        rig.returns(rig.call(), null);

        assertThat(rig.callKinds()).containsExactly(PROPERTIES_CHANGED);
        assertThat(rig.call(Callback.PropertiesChanged.class).properties()).isEqualTo(Map.of("url", "c"));
        rig.returnAll();
        rig.apply(rig.log.alter("log", rig.log.failures.toBuilder().setReleaseTimeoutMs(5_000)));
        assertThat(rig.finishCalls()).doesNotContain(PROPERTIES_CHANGED);
    }

    @Test
    void aChangeInASnapshotDuringPrepareIsNotLost() {
        rig.implemented.add(PROPERTIES_CHANGED);
        rig.replicating(2);

        rig.log.setProperty("log", "url", "a");
        rig.feedAll();

        assertThat(rig.finishCalls()).containsOnlyOnce(PROPERTIES_CHANGED);
    }

    @Test
    void anApplicationWithoutTheMethodReadsThemInPrepare() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.setProperty("orders", "url", "a"));
        assertThat(rig.calls).isEmpty();

        rig.core.failReplica(rig.owned().partition(), false, "its disk is full", rig.nowNs);
        rig.tick();
        rig.returnAll();
        rig.passWithLease(1_500);

        assertThat(rig.call(Callback.Prepare.class).preparation().properties()).isEqualTo(Map.of("url", "a"));
    }
}
