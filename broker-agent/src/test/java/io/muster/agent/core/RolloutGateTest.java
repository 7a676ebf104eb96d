package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.RetryLater;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.CordonRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.RolloutStatus.State;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that need exact control of the calls. {@code RolloutGateSimulationTest} has those that involve other brokers. */
class RolloutGateTest {
    private static final int ME = AgentRig.ME;
    private static final IllegalStateException BROKEN = new IllegalStateException("no such column");

    private final AgentRig rig = new AgentRig();
    private final RolloutVerdict.Builder verdict = rig.rollout;

    private void join() {
        rig.active();
    }

    /** Up to a running {@code lead}. */
    private void offer(String resource) {
        rig.apply(rig.log.create(resource, StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
    }

    private long orders() {
        return rig.log.at("orders", 0).resource().id();
    }

    /** The controller finds no excuse for a failure of orders/0. */
    private RolloutVerdict.Failure.Builder judgeOrders() {
        return verdict.addFailuresBuilder().setResourceId(orders());
    }

    private State after(long ms) {
        rig.passWithLease(ms);
        return rig.core.rollout().getState();
    }

    @Test
    void theWindowBeginsWhenLeadReturns() {
        join();
        offer("orders");
        assertThat(after(20_000)).isEqualTo(State.WAITING);
        assertThat(rig.core.rollout().getProblem()).isEqualTo("lead of orders/0 is pending");

        rig.returnAll();
        assertThat(after(9_800)).isEqualTo(State.WAITING);
        assertThat(after(400)).isEqualTo(State.PASSED);
    }

    @Test
    void eachResourceNeedsItsOwnSuccess() {
        join();
        offer("orders");
        rig.returnAll();
        rig.apply(rig.log.create("payments", StateKind.STATE_NONE, 1, ME, ME));

        assertThat(after(20_000)).isEqualTo(State.WAITING);
        assertThat(rig.core.rollout().getProblem()).isEqualTo("prepare of payments/0 is pending");
        rig.finishCalls();
        assertThat(after(10_200)).isEqualTo(State.PASSED);
    }

    @Test
    void theWaitForWorkBeginsAfterMaintenance() {
        verdict.setInMaintenance(true);
        join();
        assertThat(after(30_000)).isEqualTo(State.WAITING);

        verdict.setInMaintenance(false);
        assertThat(after(9_800)).isEqualTo(State.WAITING);
        assertThat(after(1_000)).isEqualTo(State.PROVISIONAL);
    }

    @Test
    void retryLaterAndACancelledLeadAreNoFailures() {
        join();
        offer("orders");
        judgeOrders();
        rig.returns(rig.call(), new RetryLater(Duration.ofSeconds(15), "the lock"));
        assertThat(after(14_000)).isEqualTo(State.WAITING);
        assertThat(rig.core.rollout().getProblem()).contains("RetryLater", "the lock");

        rig.passWithLease(1_100);
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        rig.returns(rig.call(), BROKEN);
        assertThat(after(500)).isEqualTo(State.PROVISIONAL);
    }

    @Test
    void oneExceptionClosesItUntilALaterSuccess() {
        join();
        offer("orders");
        judgeOrders();
        rig.returns(rig.call(), BROKEN);
        assertThat(after(1_200)).isEqualTo(State.FAILED);
        assertThat(rig.core.rollout().getProblem()).contains("orders/0", "no such column", "RetryLater", "cordon 1");
        assertThat(rig.core.rollout().getProblem()).doesNotContain("delete");

        rig.returnAll();
        assertThat(after(9_800)).isEqualTo(State.FAILED);
        assertThat(after(400)).isEqualTo(State.PASSED);
    }

    @Test
    void aTimeoutIsAFailure() {
        join();
        offer("orders");
        judgeOrders();

        assertThat(after(33_000)).isEqualTo(State.FAILED);
        assertThat(rig.core.rollout().getProblem()).contains("lead has not returned");
    }

    /** Its ownership of orders/0 ends with a call or an action that hangs, and it gets the partition again. */
    private void hangAndRegain(boolean hangsInAction, Runnable meanwhile) {
        if (hangsInAction) {
            var unused = rig.owned().hold();
        }
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        if (hangsInAction) {
            rig.returnAll();
        }
        meanwhile.run();
        rig.passWithLease(12_000);
        rig.apply(rig.log.change("orders", edit -> edit.leader(ME)));
    }

    /** Otherwise it would ask for the partition again at once, and keep interrupting the broker that can serve it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetryFailsIfTheLastOwnershipDoesNotEnd(boolean hangsInAction) {
        join();
        offer("orders");
        rig.returnAll();
        RolloutVerdict.Failure.Builder failure = judgeOrders();
        rig.endRun(rig.owned(), "no such column");
        assertThat(after(1_000)).isEqualTo(State.FAILED);

        hangAndRegain(hangsInAction, () -> failure.setServedElsewhere(true));

        assertThat(after(8_000)).isEqualTo(State.FAILED_AGAIN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOwnershipThatEndsLateIsNoFailureByItself(boolean hangsInAction) {
        join();
        offer("orders");
        rig.returnAll();
        judgeOrders();

        hangAndRegain(hangsInAction, () -> {});

        assertThat(after(8_000)).isIn(State.WAITING, State.PROVISIONAL);
    }

    @Test
    void afterAFailedJobRunTheWindowBeginsWithASuccessfulOne() {
        join();
        offer("orders");
        rig.returnAll();
        judgeOrders();
        OwnershipHandle job = (OwnershipHandle) rig.owned();
        rig.endRun(job, "no such column");
        assertThat(after(60_000)).isEqualTo(State.FAILED);

        rig.endRun(job, null);
        assertThat(after(9_800)).isEqualTo(State.FAILED);
        assertThat(after(600)).isEqualTo(State.PASSED);
    }

    @Test
    void aCordonOpensItForAsLongAsItLasts() {
        join();
        offer("orders");
        judgeOrders();
        rig.returns(rig.call(), BROKEN);

        cordon(true);
        assertThat(after(500)).isEqualTo(State.PROVISIONAL);
        cordon(false);
        assertThat(after(300)).isEqualTo(State.FAILED);
    }

    private void cordon(boolean isOn) {
        rig.apply(rig.log.append(Record.newBuilder()
                .setCordon(CordonRecord.newBuilder().setBrokerId(ME).setCordoned(isOn))
                .build()));
    }

    @Test
    void aPausedOrDeletedResourceNoLongerClosesIt() {
        join();
        offer("orders");
        RolloutVerdict.Failure.Builder failure = judgeOrders();
        rig.returns(rig.call(), BROKEN);
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        assertThat(after(15_000)).isEqualTo(State.FAILED);

        failure.setObsolete(true);
        assertThat(after(600)).isEqualTo(State.PROVISIONAL);
    }

    @Test
    void aProvisionalGateBecomesFinalAfterFiveMinutes() {
        join();
        assertThat(after(11_000)).isEqualTo(State.PROVISIONAL);
        assertThat(after(298_000)).isEqualTo(State.PROVISIONAL);
        assertThat(after(2_000)).isEqualTo(State.PASSED);

        offer("orders");
        judgeOrders();
        rig.returns(rig.call(), BROKEN);
        assertThat(after(60_000)).isEqualTo(State.PASSED);
    }

    @Test
    void aFailureRestartsTheFiveMinutes() {
        join();
        assertThat(after(250_000)).isEqualTo(State.PROVISIONAL);
        offer("orders");
        judgeOrders().setFailedBefore(true);
        rig.returns(rig.call(), BROKEN);
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));

        assertThat(after(299_000)).isEqualTo(State.PROVISIONAL);
        assertThat(after(2_000)).isEqualTo(State.PASSED);
    }

    @Test
    void neitherAClosedGateNorACordonedOneBecomesFinal() {
        join();
        offer("orders");
        judgeOrders();
        rig.returns(rig.call(), BROKEN);
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        assertThat(after(400_000)).isEqualTo(State.FAILED);

        cordon(true);
        assertThat(after(400_000)).isEqualTo(State.PROVISIONAL);
    }

    /** {@code lead} of orders/0 throws {@link RetryLater} for a minute. */
    private RolloutVerdict.Failure.Builder waitInLead() {
        join();
        offer("orders");
        rig.returns(rig.call(), new RetryLater(Duration.ofSeconds(60), "the source"));
        assertThat(after(11_000)).isEqualTo(State.WAITING);
        return verdict.addPendingBuilder().setResourceId(orders());
    }

    private List<FailedPartition> reportedAsPending() {
        return rig.heartbeats().stream()
                .map(Heartbeat::getStatus)
                .filter(StatusUpdate::hasRollout)
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .getRollout()
                .getPendingList();
    }

    @ParameterizedTest
    @CsvSource({"true,false,PROVISIONAL", "false,false,WAITING", "true,true,WAITING"})
    void aPendingCallHoldsItIfThePartitionWasServedOrIs(boolean wasUnserved, boolean isServed, State expected) {
        waitInLead().setFailedBefore(wasUnserved).setServedElsewhere(isServed);

        assertThat(after(2_000)).isEqualTo(expected);
        assertThat(reportedAsPending())
                .as("a process that may be at fault excuses no other")
                .singleElement()
                .matches(pending -> pending.getSuspect() == (expected == State.WAITING));
    }

    @Test
    void aLeadershipThatNeverServedIsReportedUntilAnotherBrokerServes() {
        RolloutVerdict.Failure.Builder pending = waitInLead();
        rig.apply(rig.log.change("orders", edit -> edit.leader(PartitionState.NONE)));
        rig.passWithLease(400_000);
        assertThat(reportedAsPending()).hasSize(1);

        pending.setServedElsewhere(true);
        rig.passWithLease(1_500);
        assertThat(reportedAsPending()).isEmpty();
    }
}
