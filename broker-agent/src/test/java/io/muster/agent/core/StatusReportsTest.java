package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.RetryLater;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.StatusUpdate;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class StatusReportsTest {
    private static final int ME = AgentRig.ME;

    private AgentRig rig = new AgentRig();

    /** The conditions by partition number that the heartbeats of the current session add up to. */
    private Map<Integer, ReplicaUpdate> reported() {
        rig.passWithLease(1_600);
        Map<Integer, ReplicaUpdate> conditions = new TreeMap<>();
        for (SessionUp message : rig.sent) {
            if (message.hasRegister()) {
                conditions.clear();
            }
            for (ReplicaUpdate update : message.getHeartbeat().getStatus().getReplicasList()) {
                update.getPartitionsList().forEach(number -> conditions.put(number, update));
            }
        }
        conditions.values().removeIf(update -> !update.hasState());
        return conditions;
    }

    private void assertReported(State state, String error) {
        assertThat(reported().values())
                .singleElement()
                .extracting(ReplicaUpdate::getState, ReplicaUpdate::getError)
                .containsExactly(state, error);
    }

    private void create(int partitions) {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, partitions, ME, ME));
    }

    private void revoke() {
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(PartitionState.NONE).releasing(ME)));
    }

    @Test
    void steadyReplicasAddNothingToAHeartbeat() {
        rig.leading(2_000, ME);
        assertThat(reported()).isEmpty();
        assertThat(rig.heartbeat().getStatus())
                .isEqualTo(StatusUpdate.newBuilder()
                        .setOffset(rig.log.image().nextOffset())
                        .build());
    }

    @Test
    void aReplicaIsReportedUntilItServesAndWhileItReleases() {
        create(1);
        assertReported(State.PREPARING, "");
        assertThat(reported().values()).allMatch(ReplicaUpdate::getLacksCopy);
        rig.returnAll();
        assertReported(State.STARTING, "");
        assertThat(reported().values()).noneMatch(ReplicaUpdate::getLacksCopy);
        rig.returns(rig.call(), new RetryLater(Duration.ofSeconds(1), "no database"));
        assertReported(State.STARTING, "RetryLater: no database");
        rig.returnAll();
        assertThat(reported()).isEmpty();
        revoke();
        assertReported(State.RELEASING, "");
        rig.returnAll();
        assertThat(reported()).isEmpty();
    }

    @Test
    void aFailureStaysReportedDuringTheRetryAndInANewSession() {
        create(1);
        rig.returnAll();
        rig.returns(rig.call(), new IllegalStateException("no\ndatabase"));
        assertReported(State.FAILING, "java.lang.IllegalStateException: no database");
        assertThat(rig.callKinds()).containsExactly(CallbackKind.LEAD);

        rig.core.disconnected(rig.stream, "reset", rig.nowNs);
        rig.renewAfterReconnect();
        assertReported(State.FAILING, "java.lang.IllegalStateException: no database");
        assertThat(reported().values()).allMatch(update -> update.getAgeSeconds() >= 1);

        rig.apply(rig.log.delete("orders"));
        rig.returnAll();
        rig.returnAll();
        assertThat(reported()).isEmpty();
    }

    @Test
    void aPrepareIsStuckOnlyWhileItRunsWithoutProgress() {
        create(1);
        PreparationHandle preparation = rig.call(Callback.Prepare.class).preparation();
        rig.passWithLease(11_000);
        assertReported(State.PREPARING, "");
        preparation.start();
        rig.passWithLease(11_000);
        assertReported(State.STUCK, "prepare has not returned");
        preparation.reportProgress(1, 2);
        assertReported(State.PREPARING, "");
    }

    @Test
    void aCancelledPrepareThatHangsIsStuckAsSoonAsItsReplicaReturns() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, 2, 2));
        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));
        rig.call(Callback.Prepare.class).preparation().start();
        rig.passWithLease(11_000);
        rig.apply(rig.log.change("orders", edit -> edit.dropReplica(ME)));
        assertThat(reported()).isEmpty();

        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));
        assertReported(State.STUCK, "prepare has not returned");
    }

    @Test
    void aHungDropIsStuckAsSoonAsItsReplicaReturns() {
        rig.leading(1, ME, 2);
        revoke();
        rig.returnAll();
        rig.apply(rig.log.change(
                "orders",
                edit -> edit.releasing(PartitionState.NONE)
                        .ready(2, true)
                        .leader(2)
                        .dropReplica(ME)));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.DROP);
        rig.passWithLease(11_000);
        assertThat(reported()).isEmpty();

        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));
        assertReported(State.STUCK, "drop has not returned");
    }

    @Test
    void aGuardedActionThatAHandOverWaitsForIsNotStuck() {
        rig.leading(1, ME).owned().hold();
        revoke();
        rig.passWithLease(10);
        rig.returnAll();
        rig.passWithLease(60_000);

        assertReported(State.RELEASING, "");
    }

    @Test
    void anOverriddenActionIsStuck() throws Exception {
        Ownership ownership = rig.leading(1, ME).owned();
        ownership.guard(() -> {
            ownership.giveUp("its job hangs");
            revoke();
            rig.passWithLease(10); // the controller says that the hand-over is required
            rig.returnAll();
            rig.passWithLease(10_000);
            assertReported(State.STUCK, "a guarded action has not returned");
            return 0;
        });
    }

    @Test
    void theOffsetAdvancesOnlyWithTheLastPartOfALargeUpdate() {
        create(600);
        List.copyOf(rig.calls).forEach(call -> rig.returns(call, new IOException(call.id() + "x".repeat(280))));
        assertThat(reported()).hasSize(600);
        assertThat(rig.heartbeats().stream().map(Heartbeat::getStatus).filter(update -> update.getReplicasCount() > 0))
                .extracting(StatusUpdate::getOffset)
                .endsWith(0L, 0L, rig.log.image().nextOffset());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 10_000})
    void aLapseCountsOnceForFiveMinutes(long graceMs) {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, graceMs)).leading(3, ME);
        rig.pass(2_500);
        rig.renewAfterReconnect();
        assertThat(rig.heartbeat().getStatus().getWithoutLeaseMs()).isPositive();
        assertThat(rig.vitals().getRecentLapses()).isEqualTo(1);
        assertThat(rig.heartbeat().getStatus().hasWithoutLeaseMs()).isFalse();
        rig.passWithLease(300_000);
        assertThat(rig.vitals().getRecentLapses()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 10_000})
    void theLongestRenewalGapIsReportedForFiveMinutes(long graceMs) {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, graceMs)).leading(3, ME);
        long longMs = lapse(6_000);
        assertThat(rig.vitals().getLongestRenewalGapMs()).isEqualTo(longMs);

        rig.passWithLease(100_000);
        long shortMs = lapse(2_500);
        assertThat(rig.vitals().getLongestRenewalGapMs()).isEqualTo(longMs);

        rig.passWithLease(200_000);
        assertThat(rig.vitals().getLongestRenewalGapMs()).isEqualTo(shortMs);
        rig.passWithLease(100_000);
        assertThat(rig.vitals().getLongestRenewalGapMs()).isZero();
    }

    /** Returns the time from the last heartbeat that was confirmed until the next confirmation. */
    private long lapse(long silentMs) {
        rig.finishCalls();
        long lastSentNs = rig.core.leaseUntilNs() - rig.core.leaseNs();
        rig.pass(silentMs);
        rig.renewAfterReconnect();
        return (rig.nowNs - lastSentNs) / AgentRig.MS;
    }

    @Test
    void aBrokerWithoutPartitionsReportsNoRenewalGap() {
        rig.active().pass(2_500);
        rig.renewAfterReconnect();
        assertThat(rig.vitals().getLongestRenewalGapMs()).isZero();
    }

    @Test
    void aLapseCountsForFiveMinutesFromTheEndOfItsGracePeriod() {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 20_000L)).leading(3, ME);
        rig.pass(25_000);
        rig.renewAfterReconnect();

        rig.passWithLease(290_000);
        assertThat(rig.vitals().getRecentLapses()).isEqualTo(1);
        rig.passWithLease(10_000);
        assertThat(rig.vitals().getRecentLapses()).isZero();
    }

    @Test
    void aCancelledPrepareLeavesNoCopyOfAStatelessPartition() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, 2, 2, ME));
        Callback cancelled = rig.call();
        rig.apply(rig.log.change("orders", edit -> edit.dropReplica(ME)));
        rig.apply(rig.log.change("orders", edit -> edit.addReplica(ME)));

        rig.returns(cancelled, null);

        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
        assertThat(reported().values()).singleElement().matches(ReplicaUpdate::getLacksCopy);
    }

    @Test
    void overlapsAndFreeSpaceAreReported() {
        rig.leading(3, ME, 2).apply(rig.log.change("orders", edit -> edit.leader(2)));
        rig.core.dataChecked(5, 100, "");
        assertThat(rig.vitals())
                .isEqualTo(BrokerVitals.newBuilder()
                        .setRecentOverlaps(3)
                        .setDataFreeBytes(5)
                        .setDataTotalBytes(100)
                        .setRollout(rig.core.rollout())
                        .build());
    }

    @Test
    void aLeaderReportsTheLagOfAFollowerOutsideTheReadySet() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build();
        rig.apply(rig.log.create("log", StateKind.STATE_DURABLE, 1, ME, ME, 2));
        Applied evicted = rig.log.change("log", edit -> edit.ready(2, false));
        rig.apply(evicted);
        while (!rig.calls.isEmpty()) {
            rig.returnAll();
        }
        Follower follower = new Follower(2, rig.log.epoch(2), rig.owned().epoch(), evicted.offset());
        rig.owned().readySet().track(100, 100, Duration.ofSeconds(5)).replicated(follower, 30);
        rig.passWithLease(1_600);
        assertThat(rig.heartbeats().stream().flatMap(heartbeat -> heartbeat.getStatus().getLagsList().stream()))
                .isNotEmpty()
                .allMatch(lag -> lag.getBrokerId() == 2 && lag.getLag() == 70);
    }

    @Test
    void aProblemOfTheDataDirectoryMakesTheBrokerUnhealthy() {
        rig.leading(1, ME).core.dataChecked(0, 0, "gone");
        rig.core.health("", rig.nowNs);
        assertThat(rig.vitals().getDataProblem()).isEqualTo("gone");
        assertThat(rig.heartbeat().getUnhealthyReason()).isEqualTo("gone");
    }

    @Test
    void givingUpSeveralPartitionsAtOnceCountsOnce() {
        rig.leading(3, ME).core.ownerships().forEach(ownership -> ownership.giveUp("consumer died"));
        List.copyOf(rig.changed).forEach(ownership -> rig.core.ownershipChanged(ownership, rig.nowNs));
        assertThat(rig.vitals().getRecentGiveUps()).isEqualTo(1);
        assertThat(rig.vitals().getLastGiveUp()).contains("orders/0", "consumer died");
    }

    @ParameterizedTest
    @ValueSource(ints = {ME, 2})
    void aWrittenLogIsNotConfirmedUntilItWasCheckedForEntries(int leader) {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.log.failures = FailurePolicy.newBuilder().setReplicated(true).build();
        rig.apply(rig.log.create("log", StateKind.STATE_DURABLE, 1, leader, ME, 2));
        rig.apply(rig.log.change("log", edit -> edit.ready(ME, true).written(true)));
        rig.returnAll();
        assertThat(rig.call().kind()).isEqualTo(CallbackKind.REPLICAS_CHANGED);
        assertThat(reported().values()).singleElement().matches(ReplicaUpdate::getLacksCopy);

        rig.returnAll();
        assertThat(reported().values()).noneMatch(ReplicaUpdate::getLacksCopy);
    }

    @Test
    void aJobIsReportedFromItsThirdFailureInARowUntilItSucceedsOrItsOwnershipEnds() {
        OwnershipHandle job =
                (OwnershipHandle) rig.leading(1, ME).core.ownerships().get(0);
        Stream.of("down", "down", null, "down", "down").forEach(failure -> rig.endRun(job, failure));
        assertThat(rig.vitals().getFailingJobs()).isZero();

        rig.endRun(job, "no driver for jdbc:x://db?password=s3c\nforged");
        assertThat(rig.vitals().getFailingJobs()).isOne();
        assertThat(rig.vitals().getJobFailure())
                .isEqualTo("orders/0: no driver for jdbc:x://db?password=REDACTED forged");
        assertThat(job.isValid()).isTrue();
        assertThat(rig.heartbeat().getUnhealthyReason()).isEmpty();

        rig.endRun(job, null);
        assertThat(rig.vitals().getFailingJobs()).isZero();

        Stream.of("down", "down", "down", "down").forEach(failure -> rig.endRun(job, failure));
        assertThat(rig.vitals().getFailingJobs()).isOne();
        job.refuseActions();
        assertThat(rig.vitals().getFailingJobs()).isZero();
    }

    @Test
    void aFollowerFailsUntilReplicasChangedReturns() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.log.failures = FailurePolicy.newBuilder().setReplicated(true).build();
        rig.apply(rig.log.create("log", StateKind.STATE_DURABLE, 1, 2, ME, 2));
        rig.returnAll();
        rig.returns(rig.call(), new IOException("no fetcher"));
        assertReported(State.FAILING, "java.io.IOException: no fetcher");
        rig.apply(rig.log.change("log", edit -> edit.ready(ME, false)));
        rig.returnAll();
        assertThat(reported()).isEmpty();
    }
}
