package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.lease.LeaseClock;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the agent interrupts a periodic run, and when it leaves the run alone. */
class AgentRunInterruptTest {
    private final List<String> interrupts = new ArrayList<>();
    private final AgentRig rig = new AgentRig();

    private Ownership beginRun() {
        OwnershipHandle ownership = (OwnershipHandle) rig.owned();
        JobPort.of(ownership).addRun(interrupts::add);
        ownership.hold();
        return ownership;
    }

    private void revoke() {
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
    }

    /** Lets the lease expire, and renews it before the session would end. */
    private void lapseBriefly() {
        rig.passWithLease(600);
        rig.freeze(2_100);
        rig.tick();
        rig.renewAfterReconnect();
    }

    @Test
    void aRunWithoutALeaseIsInterruptedShortlyBeforeTheSessionExpires() {
        rig.leading(1, ME, 2);
        beginRun();

        rig.pass(2_700);
        assertThat(interrupts).isEmpty();
        rig.pass(200);

        assertThat(interrupts).containsExactly("the lease has expired");
    }

    @Test
    void aRefusalCutsARunShortWhoseInterruptHasNotArrivedYet() {
        rig.leading(1, ME, 2);
        Ownership ownership = rig.owned();
        JobPort.Run run = JobPort.of(ownership).addRun(interrupts::add);
        ownership.hold();
        rig.pass(2_900);
        assertThat(interrupts).hasSize(1);

        assertThatThrownBy(ownership::hold).isInstanceOf(NotOwnerException.class);

        assertThat(run.isDenied()).isTrue();
    }

    @Test
    void theControllersSessionTimeoutCounts() {
        rig.leading(1, ME, 2).pass(500);
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setSessionTimeoutMs(12_000));
        beginRun();

        rig.pass(9_900);
        assertThat(interrupts).isEmpty();
        rig.pass(200);

        assertThat(interrupts).hasSize(1);
    }

    @Test
    void aRunContinuesAfterAShortLapseAndTheNextOwnershipWaits() {
        rig.leading(1, ME, 2);
        beginRun();

        lapseBriefly();

        assertThat(rig.finishCalls()).containsExactly(CallbackKind.RELEASE);
        assertThat(rig.heartbeatsDuring(30_000)).allMatch(heartbeat -> heartbeat.getFailedLeadsCount() == 0);
        revoke();
        rig.passWithLease(10);
        rig.returnAll();
        assertThat(rig.heartbeatsDuring(30_000)).allMatch(heartbeat -> heartbeat.getReleasedCount() == 0);
        assertThat(interrupts).isEmpty();
        rig.pass(3_000);
        assertThat(interrupts).as("a longer lapse").hasSize(1);
    }

    @Test
    void anotherGuardedActionStillDelaysTheNextLead() {
        rig.leading(1, ME, 2).owned().hold();

        lapseBriefly();

        assertThat(rig.finishCalls()).containsExactly(CallbackKind.RELEASE);
    }

    @Test
    void aStepOfTheWallClockLeavesTheRunAlone() {
        long[] stepNs = {0};
        rig.clock = new LeaseClock() {
            @Override
            public long getAsLong() {
                return rig.nowNs;
            }

            @Override
            public long toNanoTime(long atNs) {
                return atNs - stepNs[0];
            }
        };
        rig.leading(1, ME, 2);
        beginRun();

        rig.freeze(3_600_000);
        stepNs[0] = 3_600_000 * AgentRig.MS;
        rig.tick();
        rig.renewAfterReconnect();
        rig.passWithLease(5_000);

        assertThat(rig.lapsed).isOne();
        assertThat(interrupts).isEmpty();
    }

    @Test
    void aFenceInterruptsAtOnce() {
        rig.leading(1, ME, 2);
        beginRun();

        revoke();
        assertThat(interrupts).isEmpty();

        rig.apply(rig.log.setState(ME, BrokerState.FENCED));

        assertThat(interrupts).containsExactly("its broker is fenced");
    }

    @Test
    void aFailedReplicaInterruptsAtOnce() {
        rig.leading(1, ME, 2);

        rig.core.failReplica(beginRun().partition(), false, "its disk is full", rig.nowNs);
        rig.tick();

        assertThat(interrupts).containsExactly("its replica has failed");
    }

    @Test
    void withoutANeedForTheQuorumOnlyANewerGrantInterrupts() {
        rig.log.ownership = OwnershipMode.TOKEN_FENCED;
        rig.log.failures =
                FailurePolicy.newBuilder().setServeWithoutQuorum(true).build();
        rig.leading(1, ME, 2);
        beginRun();
        rig.pass(60_000);
        assertThat(interrupts).isEmpty();

        rig.apply(rig.log.change("orders", edit -> edit.leader(2)));

        assertThat(interrupts).containsExactly("the partition was granted again or deleted");
    }

    @Test
    void aStopInterruptsOnlyAtItsLimit() {
        rig.leading(1, ME, 2);
        beginRun();
        rig.core.stop(rig.nowNs);
        revoke();
        rig.core.leave(rig.nowNs);
        rig.passWithLease(60_000);
        assertThat(interrupts).isEmpty();

        rig.core.quit(rig.nowNs);

        assertThat(interrupts).containsExactly("its node is stopping");
    }
}
