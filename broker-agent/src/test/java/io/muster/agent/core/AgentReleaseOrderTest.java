package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.OptionalReleases;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReleaseProgress;
import io.muster.rpc.v1.SessionDown;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When {@code release} is called while a guarded action runs, and how much time it then has. */
class AgentReleaseOrderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long FIVE_MINUTES_MS = 300_000;

    enum Cause {
        BALANCE,
        DRAIN,
        STOP,
        MOVE
    }

    enum Interruption {
        LAPSE,
        FENCE,
        GIVE_UP,
        FAILED_REPLICA,
        END_OF_STOP
    }

    private final AgentRig rig = new AgentRig();

    @SuppressWarnings("NullAway.Init") // each test begins its own
    private Ownership ownership;

    @SuppressWarnings("NullAway.Init")
    private Ownership.Hold action;

    private void beginAction(OwnershipMode mode) {
        rig.log.ownership = mode;
        rig.optionalReleases = OptionalReleases.getDefaultInstance();
        ownership = rig.leading(1, ME, 2).owned();
        action = ownership.hold();
    }

    private void revoke(Cause cause) {
        if (cause == Cause.STOP) {
            rig.core.stop(rig.nowNs);
        }
        rig.pass(10);
        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
        answer(cause);
    }

    private void answer(Cause cause) {
        PartitionRefs.Builder refs = PartitionRefs.newBuilder()
                .setResourceId(ownership.partition().resourceId())
                .addPartitions(0);
        OptionalReleases.Builder answer =
                OptionalReleases.newBuilder().setOffset(rig.log.image().nextOffset());
        switch (cause) {
            case BALANCE -> answer.addPartitions(refs);
            case DRAIN -> answer.addDraining(refs);
            case STOP, MOVE -> {}
        }
        rig.optionalReleases = answer.build();
        rig.renew();
    }

    private void deliverChanges() {
        List.copyOf(rig.changed).forEach(changed -> rig.core.ownershipChanged(changed, rig.nowNs));
        rig.changed.clear();
        rig.tick();
    }

    private void endAction() {
        action.close();
        deliverChanges();
    }

    private void assertReleaseAfter(long ms) {
        rig.passWithLease(ms - 1);
        assertThat(rig.calls).isEmpty();
        rig.pass(1);
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
    }

    private boolean acknowledgesWithin(long ms) {
        return rig.heartbeatsDuring(ms).stream().anyMatch(heartbeat -> heartbeat.getReleasedCount() > 0);
    }

    @ParameterizedTest
    @CsvSource({"BALANCE,LEASED,8000", "BALANCE,TOKEN_FENCED,8000", "DRAIN,LEASED,400", "STOP,LEASED,400"})
    void itFollowsTheActionAndHasItsWholeTimeout(Cause cause, OwnershipMode mode, long actionMs) {
        beginAction(mode);
        revoke(cause);
        rig.passWithLease(actionMs);
        assertThat(rig.calls).isEmpty();

        endAction();

        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(TIMEOUT);
        assertThat(acknowledgesWithin(900)).isFalse();
        rig.returnAll();
        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.HANDED_OVER);
    }

    @ParameterizedTest
    @CsvSource({"BALANCE,10000", "DRAIN,500", "STOP,500"})
    void theWaitHasALimit(Cause cause, long limitMs) {
        beginAction(OwnershipMode.LEASED);
        revoke(cause);

        assertReleaseAfter(limitMs);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"MOVE,LEASED", "MOVE,TOKEN_FENCED", "DRAIN,TOKEN_FENCED", "STOP,TOKEN_FENCED"})
    void everyOtherReleaseIsCalledAtOnce(Cause cause, OwnershipMode mode) {
        beginAction(mode);
        revoke(cause);

        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(TIMEOUT);
    }

    @Test
    void itAsksTheControllerAtOnceAndRepeatsThatUntilTheAnswerCoversTheRevoke() {
        beginAction(OwnershipMode.LEASED);
        rig.pass(10);
        int before = rig.heartbeats().size();

        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));

        assertThat(rig.heartbeats()).hasSize(before + 1);
        assertThat(rig.heartbeatsDuring(400)).hasSizeBetween(3, 5);
        assertThat(rig.calls).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aFailureOrTheDeadlineOfAStopEndsTheWait(Interruption interruption) {
        beginAction(OwnershipMode.LEASED);
        revoke(interruption == Interruption.END_OF_STOP ? Cause.STOP : Cause.BALANCE);
        rig.passWithLease(100);

        switch (interruption) {
            case LAPSE -> rig.pass(2_100);
            case FENCE -> rig.apply(rig.log.setState(ME, BrokerState.FENCED));
            case GIVE_UP -> ownership.giveUp("its connection was reset");
            case FAILED_REPLICA -> rig.core.failReplica(ownership.partition(), false, "its job hangs", rig.nowNs);
            case END_OF_STOP -> rig.core.leave(rig.nowNs);
        }
        deliverChanges();

        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
    }

    /** A worker may give up because its next guard was rejected. */
    @Test
    void givingUpDuringTheWaitIsNoFailureAndOverridesNoAction() {
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.BALANCE);
        ownership.giveUp("it is not the owner");
        deliverChanges();
        rig.returnAll();

        assertThat(acknowledgesWithin(30_000)).isFalse();
        assertThat(rig.vitals().getRecentGiveUps()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "STOP"})
    void aDrainOrAStopCutsTheWaitOfBalancingShort(Cause cause) {
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.BALANCE);
        rig.passWithLease(2_000);

        if (cause == Cause.STOP) {
            rig.core.stop(rig.nowNs);
        }
        answer(cause);
        rig.passWithLease(cause == Cause.STOP ? 100 : 600); // the next heartbeat reveals a drain

        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "STOP"})
    void aTokenFencedReleaseKeepsItsTimeoutIfBalancingHasDelayedIt(Cause cause) {
        beginAction(OwnershipMode.TOKEN_FENCED);
        revoke(Cause.BALANCE);
        rig.passWithLease(2_000);

        if (cause == Cause.STOP) {
            rig.core.stop(rig.nowNs);
        }
        answer(cause);
        rig.passWithLease(600);

        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(TIMEOUT);
        assertThat(rig.heartbeat().getReleaseProgressList())
                .singleElement()
                .matches(ReleaseProgress::getAwaitedActions);
    }

    /** Each revoke follows the end of the last turn. Returns the most calls of {@code release} that were in progress at once. */
    private int handOverInTurns(boolean shareALock) {
        int partitions = 40;
        rig.optionalReleases = OptionalReleases.getDefaultInstance();
        rig.leading(partitions, ME, 2);
        Map<Callback, Long> endsNs = new LinkedHashMap<>();
        long lockedUntilNs = 0;
        int most = 0;
        for (int next = 0; next < partitions || !rig.calls.isEmpty(); rig.passWithLease(20)) {
            if (next < partitions
                    && rig.heartbeat().getReleaseProgressList().stream().allMatch(ReleaseProgress::getEndsTurn)) {
                rig.apply(rig.log.change(
                        "orders", next++, edit -> edit.leader(NONE).releasing(ME)));
                lockedUntilNs = Math.max(rig.nowNs, shareALock ? lockedUntilNs : 0) + 300 * AgentRig.MS;
                assertThat(lockedUntilNs - rig.nowNs).isLessThan(TIMEOUT.toNanos());
                endsNs.put(rig.call(), lockedUntilNs);
            }
            most = Math.max(most, rig.calls.size());
            List.copyOf(rig.calls).stream()
                    .filter(call -> Objects.requireNonNull(endsNs.get(call)) <= rig.nowNs)
                    .forEach(call -> rig.returns(call, null));
        }
        return most;
    }

    @Test
    void independentReleasesOverlap() {
        assertThat(handOverInTurns(false)).isGreaterThan(10);
    }

    @Test
    void releasesThatShareALockStayWithinTheirTimeout() {
        assertThat(handOverInTurns(true)).isLessThanOrEqualTo(3);
    }

    @Test
    void beforeReleaseAndReleaseShareTheTimeoutWithoutTheWait() {
        rig.implemented.add(CallbackKind.BEFORE_RELEASE);
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.DRAIN);
        rig.passWithLease(700);
        rig.returnAll();

        assertReleaseAfter(500);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(Duration.ofMillis(300));
    }

    /** For example, writes wait for a guarded flush that the revoke has rejected, and {@code release} flushes the rest. */
    @ParameterizedTest
    @CsvSource({"10,500", "900,10000"})
    void balancingWaitsOnlyBrieflyOnceReleaseHasEndedTheActions(long endsAfterMs, long nextWaitMs) {
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.BALANCE);
        assertReleaseAfter(10_000);
        rig.passWithLease(endsAfterMs);
        endAction();
        rig.returnAll();
        rig.apply(rig.log.change("orders", edit -> edit.releasing(NONE).leader(ME)));
        rig.finishCalls();

        action = rig.owned().hold();
        revoke(Cause.BALANCE);

        assertReleaseAfter(nextWaitMs);
    }

    @Test
    void aReleaseThatHangsHasFiveMinutesAfterTheLastAction() {
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.BALANCE);
        rig.passWithLease(5_000);
        endAction();

        assertThat(acknowledgesWithin(FIVE_MINUTES_MS)).isFalse();
        assertThat(acknowledgesWithin(2_200)).isTrue();
    }

    @Test
    void aTokenFencedConsumerSavesLastInRelease() {
        beginAction(OwnershipMode.TOKEN_FENCED);
        revoke(Cause.BALANCE);
        rig.passWithLease(5_000);
        endAction();
        rig.passWithLease(500);

        CompletableFuture<Void> saved = ownership.saveCheckpoint(new byte[] {7}).toCompletableFuture();
        deliverChanges();
        rig.returnAll();
        assertThat(acknowledgesWithin(3_000)).as("the controller is slow").isFalse();

        CheckpointSave save = rig.sent.stream()
                .flatMap(message -> message.getCheckpointSaves().getSavesList().stream())
                .findFirst()
                .orElseThrow();
        rig.down(SessionDown.newBuilder()
                .setCheckpointResults(CheckpointResults.newBuilder().addStored(save.getSequence()))
                .build());
        assertThat(saved).isCompleted();
        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.HANDED_OVER);
    }

    private void revokeWithFiveMinutes(Cause cause) {
        beginAction(OwnershipMode.LEASED);
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setReleaseTimeoutMs(FIVE_MINUTES_MS)));
        revoke(cause);
    }

    @Test
    void aLongReleaseTimeoutDoesNotDelayTheReleaseOfADrain() {
        revokeWithFiveMinutes(Cause.DRAIN);
        assertReleaseAfter(500);
        assertThat(rig.call(Callback.Release.class).timeLeft()).isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void aLongReleaseFollowsALongActionWithoutAFailure() {
        revokeWithFiveMinutes(Cause.BALANCE);
        rig.passWithLease(240_000);
        endAction();
        rig.passWithLease(FIVE_MINUTES_MS - 1_000);
        rig.returnAll();

        assertThat(rig.outcomes).containsExactly(ReleaseOutcome.HANDED_OVER);
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 0);
    }

    @Test
    void theControllerLearnsAtOnceThatTheActionsHaveEnded() {
        beginAction(OwnershipMode.LEASED);
        revoke(Cause.BALANCE);
        rig.pass(10);
        assertThat(rig.heartbeat().getReleaseProgressList())
                .singleElement()
                .matches(progress -> progress.getAwaitedActions() && !progress.getActionsEnded());

        endAction();
        Heartbeat heartbeat = rig.heartbeat();
        assertThat(heartbeat.getReleasedList()).isEmpty();
        assertThat(heartbeat.getReleaseProgressList()).singleElement().matches(ReleaseProgress::getActionsEnded);

        rig.returnAll();
        rig.pass(10);
        assertThat(rig.heartbeat().getReleaseProgressList()).isEmpty();
    }
}
