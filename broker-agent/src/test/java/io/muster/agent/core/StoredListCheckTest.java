package io.muster.agent.core;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.CallbackKind;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Reserved;
import io.muster.rpc.v1.Heartbeat;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An application without a list of its stored partitions. The rig's controller ignores that. */
class StoredListCheckTest {
    private static final int ME = AgentRig.ME;

    private final AgentRig rig = new AgentRig(Settings.DEFAULTS, LocalData.UNLISTED);

    /** An earlier process has led the durable partition. */
    private void restart() {
        rig.log.register(ME, "earlier");
        rig.log.setState(ME, BrokerState.UNFENCED);
        rig.log.create("shards", StateKind.STATE_DURABLE, 1, ME, ME);
        rig.log.change("shards", edit -> edit.leader(NONE), rig.log.state(ME, BrokerState.FENCED));
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.log.register(ME, "inc-1");
    }

    private void assertFailedWithoutACall() {
        rig.pass(1000);
        assertThat(rig.core.state()).isEqualTo(AgentState.FAILED);
        assertThat(rig.core.failure())
                .hasMessageContainingAll("shards/0", "storedExactly", "in memory", "shared storage");
        assertThat(rig.calls).isEmpty();
        assertThat(rig.heartbeats()).noneMatch(Heartbeat::getWantsUnfenced);
    }

    @Test
    void itsStartFailsIfItHoldsADurableReplica() {
        restart();
        rig.feedAll();
        rig.registered(rig.log.epoch(ME));

        assertFailedWithoutACall();
    }

    @Test
    void alsoIfTheImageArrivesAfterTheRegistration() {
        restart();
        rig.registered(rig.log.epoch(ME));
        rig.feedAll();

        assertFailedWithoutACall();
    }

    @Test
    void aResourceThatAllowsUncleanElectionsIsExempt() {
        rig.log.failures = FailurePolicy.newBuilder().setUncleanElection(true).build();
        restart();
        rig.feedAll();
        rig.registered(rig.log.epoch(ME));

        assertThat(rig.core.failure()).isNull();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }

    @Test
    void aDurableReplicaThatItIsGivenLaterFailsWithoutACall() {
        rig.active();
        assertThat(rig.sent.get(0).getRegister().getBroker().getTagsMap())
                .isEqualTo(Reserved.withoutStoredList(Map.of()));

        rig.apply(rig.log.create("shards", StateKind.STATE_DURABLE, 1, ME, ME));
        rig.passWithLease(2000);
        assertThat(rig.heartbeats().toString()).contains("storedExactly");
        assertThat(rig.calls).isEmpty();
        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
    }
}
