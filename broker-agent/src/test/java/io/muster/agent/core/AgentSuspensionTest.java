package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.CallbackKind;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** What an expired lease costs: with a grace period, and for resources that are served without a quorum. */
class AgentSuspensionTest {
    private static final Settings GRACE = Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 10_000L);

    private static AgentRig suspended() {
        AgentRig rig = new AgentRig(GRACE).leading(3, ME, 2);
        rig.pass(2_500);
        return rig;
    }

    private static Applied grantToOther(AgentRig rig) {
        return rig.log.change("orders", edit -> edit.ready(2, true).leader(2));
    }

    private static AgentRig withoutQuorum() {
        AgentRig rig = new AgentRig();
        rig.log.ownership = OwnershipMode.TOKEN_FENCED;
        rig.leading(2, ME, 2);
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setServeWithoutQuorum(true)));
        return rig;
    }

    @Test
    void guardsRefuseAndNothingIsReleasedUntilTheSameOwnershipsResume() throws Exception {
        AgentRig rig = suspended();
        List<Ownership> owned = rig.core.ownerships();

        assertThat(owned).hasSize(3).allMatch(Ownership::isSuspended).noneMatch(Ownership::isValid);
        assertThatThrownBy(() -> rig.owned().guard(() -> 1)).isInstanceOf(NotOwnerException.class);
        assertThat(rig.core.state()).isEqualTo(AgentState.LAPSED);

        rig.renewAfterReconnect();

        assertThat(owned).allMatch(Ownership::isValid).noneMatch(Ownership::isSuspended);
        assertThat(owned.get(0).guardAndConfirm(() -> 1)).isEqualTo(1);
        assertThat(rig.calls).isEmpty();
        assertThat(rig.leaseEvents).containsExactly("suspended", "resumed");
        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
    }

    @Test
    void withoutAGracePeriodThereIsNoSuspension() throws InterruptedException {
        AgentRig rig = new AgentRig().leading(1, ME);
        Ownership ownership = rig.owned();
        rig.freeze(2_500);

        assertThat(ownership.isSuspended()).isFalse();
        assertThat(ownership.awaitValid(Duration.ofDays(1))).isFalse();
        rig.renewAfterReconnect();
        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.leaseEvents).isEmpty();
    }

    @Test
    void afterTheGracePeriodEverythingIsReleased() {
        AgentRig rig = suspended();
        Ownership ownership = rig.owned();
        rig.pass(9_000);
        assertThat(rig.calls).isEmpty();

        rig.pass(600);

        assertThat(rig.callKinds()).hasSize(3).containsOnly(CallbackKind.RELEASE);
        assertThat(ownership.isSuspended()).isFalse();
        rig.returnAll();
        rig.renewAfterReconnect();
        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.callKinds()).hasSize(3).containsOnly(CallbackKind.LEAD);
        assertThat(rig.leaseEvents).containsExactly("suspended", "resumed");
    }

    @Test
    void aNewLeaseResumesNothingThatWentToAnotherBroker() {
        AgentRig rig = new AgentRig(GRACE).leading(1, ME, 2);
        Ownership ownership = rig.owned();

        assertThatThrownBy(() -> ownership.guardAndConfirm(() -> {
                    rig.pass(2_500);
                    Applied lost = grantToOther(rig);
                    rig.renewAfterReconnect();
                    assertThat(ownership.isValid()).as("the image is behind").isFalse();
                    rig.apply(lost);
                    return 1;
                }))
                .isInstanceOf(NotOwnerException.class);

        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
        assertThat(rig.overlaps).isZero();
    }

    @Test
    void whatIsGrantedDuringASuspensionIsLedAfterIt() {
        AgentRig rig = suspended();
        rig.apply(rig.log.create("later", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        assertThat(rig.calls).isEmpty();

        rig.renewAfterReconnect();

        assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);
    }

    @Test
    void aWaitEndsWithTheLeaseTheOwnershipOrItsTimeout() throws Exception {
        AgentRig resumed = suspended();
        assertThat(resumed.owned().awaitValid(Duration.ofMillis(1))).isFalse();
        FutureTask<Boolean> valid = waitingFor(resumed.owned());
        resumed.renewAfterReconnect();
        assertThat(valid.get()).isTrue();

        AgentRig lost = suspended();
        FutureTask<Boolean> taken = waitingFor(lost.owned());
        lost.apply(grantToOther(lost));
        assertThat(taken.get()).isFalse();

        AgentRig expired = suspended();
        FutureTask<Boolean> over = waitingFor(expired.owned());
        expired.pass(10_000);
        assertThat(over.get()).isFalse();
    }

    private static FutureTask<Boolean> waitingFor(Ownership ownership) {
        FutureTask<Boolean> task = new FutureTask<>(() -> ownership.awaitValid(Duration.ofSeconds(Long.MAX_VALUE)));
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    @Test
    void tokenFencedWorkOutlivesTheLeaseUntilItLearnsOfAnotherOwner() throws Exception {
        AgentRig rig = withoutQuorum();
        rig.log.ownership = OwnershipMode.LEASED;
        rig.apply(rig.log.create("leased", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.returnAll();
        Ownership ownership = rig.owned();

        rig.pass(60_000);

        assertThat(ownership.guardAndConfirm(() -> 1)).isEqualTo(1);
        assertThat(ownership.validUntilNanos()).isGreaterThan(rig.nowNs);
        assertThat(rig.calls).extracting(call -> call.partition().resource()).containsExactly("leased");
        assertThat(rig.core.state()).isEqualTo(AgentState.NO_QUORUM);
        assertThat(rig.core.partitionsNeedingNoQuorum()).isEqualTo(2);

        rig.apply(grantToOther(rig));
        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.core.state()).isEqualTo(AgentState.LAPSED);
    }

    @Test
    void workThatWasGivenUpAndNeedsNoLeaseDoesNotCountAsLapsed() {
        AgentRig rig = withoutQuorum();
        rig.owned().giveUp("the database is down");

        rig.freeze(2_500);
        rig.core.tick(rig.nowNs);

        assertThat(rig.core.state()).isEqualTo(AgentState.NO_QUORUM);
        assertThat(rig.lapsed).isZero();
    }

    @Test
    void aFenceEndsWorkWithoutAQuorum() {
        AgentRig rig = withoutQuorum();
        Ownership ownership = rig.owned();
        rig.pass(5_000);

        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE), rig.log.state(ME, BrokerState.FENCED)));

        assertThat(ownership.isValid()).isFalse();
    }

    @Test
    void workThatOutlivedALeaseNeedsOneAgainWhenTheOptionIsTurnedOff() {
        AgentRig rig = withoutQuorum();
        Ownership ownership = rig.owned();
        rig.pass(5_000);
        rig.renewAfterReconnect();

        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder()));

        assertThat(ownership.isValid()).isTrue();
        assertThat(rig.calls).isEmpty();
        rig.pass(2_500);
        assertThat(ownership.isValid()).isFalse();
    }

    @Test
    void leasedWorkNeverOutlivesItsLease() {
        AgentRig rig = new AgentRig().leading(1, ME);
        Ownership ownership = rig.owned();
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setServeWithoutQuorum(true)));

        rig.freeze(2_500);

        assertThat(ownership.isValid()).isFalse();
    }
}
