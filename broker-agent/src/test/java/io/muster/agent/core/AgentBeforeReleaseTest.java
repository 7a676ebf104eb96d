package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.port.CallbackKind.BEFORE_RELEASE;
import static io.muster.agent.core.port.CallbackKind.RELEASE;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.rpc.v1.Heartbeat;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A planned release keeps the ownership valid for {@code beforeRelease}; nothing else does. */
class AgentBeforeReleaseTest {
    private final AgentRig rig = new AgentRig();

    private Ownership lead() {
        rig.implemented.add(BEFORE_RELEASE);
        return rig.leading(1, ME, 2).owned();
    }

    private void revoke(String resource) {
        rig.apply(rig.log.change(resource, edit -> edit.leader(NONE).releasing(ME)));
    }

    private int acknowledgements() {
        return rig.heartbeats().stream().mapToInt(Heartbeat::getReleasedCount).sum();
    }

    @Test
    void theLastFlushIsGuardedAndSharesTheTimeoutWithRelease() throws Exception {
        Ownership ownership = lead();
        revoke("orders");
        assertThat(rig.callKinds()).containsExactly(BEFORE_RELEASE);
        assertThat(rig.call(Callback.BeforeRelease.class).timeLeft()).isEqualTo(Duration.ofSeconds(1));
        rig.passWithLease(300);
        assertThat(ownership.guardAndConfirm(() -> "flushed")).isEqualTo("flushed");

        rig.returns(rig.call(), new IllegalStateException("the disk is full"));

        assertThat(ownership.isValid()).isFalse();
        assertThat(rig.callKinds()).containsExactly(RELEASE);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(Duration.ofMillis(700));
        assertThat(acknowledgements()).isZero();
        rig.returnAll();
        rig.pass(10);
        assertThat(acknowledgements()).isPositive();
    }

    @Test
    void aSlowCallLosesItsGuardAtTheTimeoutAndIsAwaited() {
        Ownership ownership = lead();
        revoke("orders");
        rig.passWithLease(1_000);
        assertThat(ownership.isValid()).isFalse();

        rig.passWithLease(7_000);

        assertThat(acknowledgements()).isZero();
        assertThat(rig.finishCalls()).containsExactly(BEFORE_RELEASE, RELEASE);
        rig.pass(10);
        assertThat(acknowledgements()).isPositive();
    }

    static Stream<Named<Consumer<AgentRig>>> failures() {
        return Stream.of(
                Named.of("lease expiry", rig -> rig.pass(2_100)),
                Named.of(
                        "fence",
                        rig -> rig.apply(rig.log.change(
                                "orders",
                                edit -> edit.leader(NONE).releasing(ME).ready(ME, false),
                                rig.log.state(ME, BrokerState.FENCED)))),
                Named.of("giveUp", rig -> rig.owned().giveUp("it is broken")),
                Named.of("failReplica", rig -> rig.core.failReplica(rig.owned().partition(), false, "", rig.nowNs)),
                Named.of("deletion", rig -> rig.apply(rig.log.delete("orders"))),
                Named.of("the end of a stop", rig -> rig.core.leave(rig.nowNs)));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureSkipsTheCall(Consumer<AgentRig> failure) {
        Ownership ownership = lead();

        failure.accept(rig);
        rig.core.ownershipChanged((OwnershipHandle) ownership, rig.nowNs);
        rig.tick();

        assertThat(rig.callKinds()).containsExactly(RELEASE);
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureClosesTheGuardDuringTheCall(Consumer<AgentRig> failure) {
        Ownership ownership = lead();
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setReleaseTimeoutMs(60_000)));
        revoke("orders");
        assertThat(ownership.isValid()).isTrue();

        failure.accept(rig);

        assertThat(ownership.isValid()).isFalse();
        assertThat(ownership.isSuspended()).isFalse();
    }

    @Test
    void aReplicatedLeaderKeepsItsReadySetDuringTheCall() {
        rig.implemented.add(BEFORE_RELEASE);
        rig.replicating(ME).finishCalls();
        Ownership ownership = rig.owned();
        revoke("log");

        assertThat(ownership.readySet().mayAcknowledge(Set.of(ME, 2))).isTrue();
        assertThat(ownership.readySet().mayAcknowledge(Set.of(ME))).isFalse();
        assertThat(rig.finishCalls()).containsExactly(BEFORE_RELEASE, RELEASE, CallbackKind.REPLICAS_CHANGED);
        assertThat(ownership.readySet().mayAcknowledge(Set.of(ME, 2))).isFalse();
    }

    @Test
    void aFollowerKeepsFollowingUntilTheHandOverEnds() {
        rig.implemented.add(BEFORE_RELEASE);
        rig.replicating(2).finishCalls();

        rig.apply(rig.log.change("log", edit -> edit.leader(NONE).releasing(2)));
        assertThat(rig.calls).isEmpty();

        rig.apply(rig.log.change("log", edit -> edit.releasing(NONE).leader(ME)));
        assertThat(rig.finishCalls()).containsExactly(CallbackKind.REPLICAS_CHANGED, CallbackKind.LEAD);
    }
}
