package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeadReport;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every call that keeps a leader from serving has a deadline. */
@Tag("gate")
class AgentDeadlineTest {
    private final AgentRig rig = new AgentRig();

    private List<LeadReport> failuresDuring(long ms) {
        return rig.heartbeatsDuring(ms).stream()
                .flatMap(heartbeat -> heartbeat.getFailedLeadsList().stream())
                .toList();
    }

    private void assertReportedAfter(long ms, String reason, boolean timedOut) {
        assertThat(failuresDuring(ms - 100)).isEmpty();
        assertThat(failuresDuring(3_000))
                .hasSizeGreaterThan(1)
                .allMatch(report -> report.getReason().endsWith(reason) && report.getTimedOut() == timedOut);
    }

    private void assertServedOnceItReturns() {
        rig.finishCalls();
        assertThat(rig.owned().isValid()).isTrue();
        assertThat(failuresDuring(30_000)).isEmpty();
    }

    private void lapse() {
        rig.freeze(2_100);
        rig.tick();
        rig.renewAfterReconnect();
    }

    @ParameterizedTest
    @EnumSource(names = {"PREPARE", "REPLICAS_CHANGED", "LEAD"})
    void aSlowStartIsReportedAndLeftRunning(CallbackKind slow) {
        rig.replicating(ME);
        while (rig.call().kind() != slow) {
            rig.returnAll();
        }

        assertReportedAfter(slow == CallbackKind.PREPARE ? 300_000 : 30_000, "has not returned", true);
        assertThat(rig.cancelled).isEmpty();
        assertServedOnceItReturns();
    }

    @Test
    void aResourceOverridesTheTimeoutOfTheNode() {
        rig.log.failures = FailurePolicy.newBuilder()
                .setLeadTimeoutMs(90_000)
                .setPrepareTimeoutMs(5_000)
                .build();
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        assertReportedAfter(5_000, "prepare has not returned", true);
        rig.returnAll();
        assertReportedAfter(90_000, "lead has not returned", true);
        assertThat(failuresDuring(1_100))
                .allMatch(report -> report.getTimeoutMs() == 90_000 && report.getStalledMs() > 90_000);
    }

    @Test
    void timeInAQueueDoesNotCount() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.queued.add(rig.call());
        assertThat(failuresDuring(25_000)).isEmpty();
        rig.queued.clear();
        assertReportedAfter(31_000, "lead has not returned", true);
    }

    @Test
    void aCallIsNotLateWhileItsReturnWaitsForTheAgent() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.returnsOnTheirWay.add(rig.call());
        assertThat(failuresDuring(60_000)).isEmpty();
    }

    @Test
    void aCallBehindHungOnesIsReported() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.queued.add(rig.call());
        assertReportedAfter(30_000, "lead has not returned", true);
    }

    @Test
    void aCancelledPrepareThatReturnsIsNoLateSuccess() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        assertReportedAfter(300_000, "prepare has not returned", true);
        rig.apply(rig.log.change("orders", edit -> edit.replicas(new int[] {2}).leader(PartitionState.NONE)));
        rig.returnAll();
        assertThat(rig.heartbeatsDuring(1_000)).isNotEmpty().noneMatch(Heartbeat::getSucceededLate);
    }

    @Test
    void aLateSuccessIsReportedAndDoublesTheTimeoutOnce() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 3, ME, ME));
        rig.returnAll();
        assertReportedAfter(30_000, "lead has not returned", true);
        rig.returnAll();
        rig.passWithLease(1_000);
        assertThat(rig.heartbeats()).filteredOn(Heartbeat::getSucceededLate).hasSize(1);

        lapse();
        rig.returnAll();
        assertReportedAfter(60_000, "lead has not returned", true);
    }

    @Test
    void aGuardedActionThatOutlastsALapseIsNoFailure() {
        Ownership.Hold hold = rig.leading(1, ME, 2).owned().hold();
        lapse();
        rig.returnAll();

        assertThat(failuresDuring(600_000)).isEmpty();
        hold.close();
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);
        assertServedOnceItReturns();
    }

    @Test
    void aReleaseAfterALapseHasTheTimeoutOfItsResource() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.alter("orders", FailurePolicy.newBuilder().setReleaseTimeoutMs(400_000)));
        lapse();
        assertReportedAfter(404_500, "release has not returned", false);
        assertServedOnceItReturns();
    }

    @Test
    void aReplicaThatHangsSinceAFenceIsReadyOnlyOnceTheCallReturns() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.change(
                "orders", edit -> edit.leader(2).ready(ME, false), rig.log.state(ME, BrokerState.FENCED)));
        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));

        assertThat(rig.heartbeatsDuring(10_000)).allMatch(heartbeat -> heartbeat.getBecameReadyCount() == 0);
        rig.returnAll();
        assertThat(rig.heartbeatsDuring(2_000)).anyMatch(heartbeat -> heartbeat.getBecameReadyCount() == 1);
    }

    @Test
    void theDropOfADeletedPartitionBlocksItsSuccessorOnlyUntilTheDeadline() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.delete("orders"));
        rig.returnAll();
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME, 2));

        rig.returnsOnTheirWay.add(rig.call());
        assertThat(failuresDuring(60_000))
                .as("while its return waits for the agent")
                .isEmpty();
        rig.returnsOnTheirWay.clear();
        assertReportedAfter(30_000, "drop has not returned", false);
        assertServedOnceItReturns();
    }

    @Test
    void progressRestartsTheDeadline() {
        PreparationHandle preparation =
                rig.replicating(ME).call(Callback.Prepare.class).preparation();
        for (int done = 1; done < 5; done++) {
            assertThat(failuresDuring(250_000)).isEmpty();
            preparation.reportProgress(done, 10);
        }

        assertReportedAfter(300_000, "prepare has not returned", true);
    }

    @Test
    void aCallBehindAnAdvancingQueueIsNotLateButOneThatOthersOvertakeIs() {
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 8, ME, ME));
        rig.returnAll();
        while (rig.calls.size() > 1) {
            rig.passWithLease(10_000);
            rig.returns(rig.calls.get(1), null);
        }

        assertThat(rig.heartbeats())
                .flatExtracting(Heartbeat::getFailedLeadsList)
                .extracting(LeadReport::getPartition)
                .containsOnly(rig.call().partition().number());
    }

    @Test
    void aCancelledPrepareDoesNotRestartTheTimeoutOfALaterOne() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 2, ME, ME, 2));
        assertThat(failuresDuring(290_000)).isEmpty();

        rig.apply(rig.log.change(
                "orders",
                edit -> edit.before().partition() == 0
                        ? edit.leader(2).ready(2, true).dropReplica(ME)
                        : edit));
        rig.returns(rig.calls.get(0), new InterruptedException());

        assertReportedAfter(10_000, "prepare has not returned", true);
    }

    @Test
    void aPauseOfTheProcessDoesNotCount() {
        rig.replicating(ME).freeze(60_000);
        rig.tick();
        rig.renewAfterReconnect();

        assertReportedAfter(299_000, "prepare has not returned", true);
    }

    @Test
    void theTargetOfAMoveIsReportedWhileAnEarlierReleaseHangs() {
        rig.leading(1, ME, 2);
        rig.apply(rig.log.change(
                "orders",
                edit -> edit.leader(2).ready(ME, false).adding(ME, true),
                rig.log.state(ME, BrokerState.FENCED)));
        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));

        assertThat(rig.heartbeatsDuring(10_000)).anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);
    }

    @Test
    void aStatelessReplicaThatIsReadyOnlyByAnEarlierGrantKeepsItsDeadline() {
        rig.active().apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME, 2));
        rig.apply(rig.log.change("orders", edit -> edit.ready(2, true).leader(2)));

        assertThat(rig.heartbeatsDuring(299_000)).allMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 0);
        assertThat(rig.heartbeatsDuring(4_000)).anyMatch(heartbeat -> heartbeat.getBecameUnreadyCount() == 1);
    }
}
