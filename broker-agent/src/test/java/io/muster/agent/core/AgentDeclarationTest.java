package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.DROP;
import static io.muster.agent.core.port.CallbackKind.LEAD;
import static io.muster.agent.core.port.CallbackKind.PREPARE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Partition;
import io.muster.agent.core.base.Guarantees;
import io.muster.agent.core.base.LocalData;
import io.muster.config.Settings;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.RolloutStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A member whose resource exists with other guarantees than it has declared. */
class AgentDeclarationTest {
    private static final Guarantees STATELESS = new Guarantees(false, false, true);
    private static final Guarantees DURABLE = new Guarantees(true, false, true);
    private static final Partition ORPHAN = new Partition("orders", 1, 3);

    private static AgentRig declaring(Guarantees declared, Partition... stored) {
        return new AgentRig(Settings.DEFAULTS, new LocalData("data", List.of(stored)), Map.of("orders", declared));
    }

    private static BrokerVitals vitals(AgentRig rig) {
        rig.passWithLease(2_000);
        return rig.heartbeats().stream()
                .filter(heartbeat -> heartbeat.getStatus().hasVitals())
                .toList()
                .getLast()
                .getStatus()
                .getVitals();
    }

    @Test
    void itPreparesNoReplicaOfAWeakerResourceAndClosesItsGate() {
        AgentRig rig = declaring(DURABLE).active();

        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));

        BrokerVitals vitals = vitals(rig);
        assertThat(rig.calls).isEmpty();
        assertThat(vitals.getRefusedResource())
                .contains("stateless instead of durable", "muster resources delete orders");
        assertThat(vitals.getRollout().getState()).isEqualTo(RolloutStatus.State.FAILED_AGAIN);
    }

    @Test
    void tokenFencingIsWeakerThanLeases() {
        AgentRig rig = declaring(STATELESS).active();
        rig.log.ownership = OwnershipMode.TOKEN_FENCED;

        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));

        assertThat(vitals(rig).getRefusedResource()).contains("token-fenced instead of leased");
    }

    @Test
    void aStrongerResourceIsServed() {
        AgentRig rig = declaring(new Guarantees(false, false, false)).active();

        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));

        assertThat(rig.finishCalls()).containsExactly(PREPARE, LEAD);
    }

    @Test
    void anOrphanIsDroppedOnlyWhenItsResourceIsKnownToBeAsDeclared() {
        AgentRig rig = declaring(DURABLE, ORPHAN).active();
        rig.passWithLease(10_000);
        assertThat(rig.calls).isEmpty();

        rig.core.declarationAnswered("orders", ORPHAN.resourceId(), DURABLE, rig.nowNs);

        assertThat(rig.callKinds()).containsExactly(DROP);
    }

    @Test
    void theStoredPartitionsOfAWeakerResourceAreNeverDropped() {
        AgentRig rig = declaring(DURABLE, ORPHAN).active();

        rig.core.declarationAnswered("orders", ORPHAN.resourceId(), STATELESS, rig.nowNs);

        BrokerVitals vitals = vitals(rig);
        assertThat(rig.calls).isEmpty();
        assertThat(vitals.getUnprotectedResource()).contains("stateless instead of durable", "move their files");
        assertThat(vitals.getRollout().getFailedResourcesList()).isEmpty();
    }
}
