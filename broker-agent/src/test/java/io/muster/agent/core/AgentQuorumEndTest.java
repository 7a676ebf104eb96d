package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.VoterSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker whose lease depends on an exiting voter releases and saves its partitions, and resumes by itself. */
class AgentQuorumEndTest {
    private AgentRig rig = new AgentRig();

    private void voterExits() {
        rig.grant(rig.promise().setSequence(0).clearLeaseMs().setExiting(true));
    }

    private boolean hasReleased() {
        return rig.leaseRequests.get(rig.leaseRequests.size() - 1).getHasReleased();
    }

    private void storeSaves() {
        CheckpointResults.Builder results = CheckpointResults.newBuilder();
        rig.sent.forEach(
                up -> up.getCheckpointSaves().getSavesList().forEach(save -> results.addStored(save.getSequence())));
        rig.down(SessionDown.newBuilder().setCheckpointResults(results).build());
    }

    private LeasePromise.Builder promiseOf(String voter) {
        return rig.promise()
                .setRaftId(voter)
                .setVoterSets(0, VoterSet.newBuilder().addAllRaftIds(List.of("a", "b", "c")));
    }

    @Test
    void itReportsOnlyAfterTheLastSaveAndLeadsAgainWhenTheQuorumIsBack() {
        rig.implemented.add(CallbackKind.BEFORE_RELEASE);
        Ownership ownership = rig.leading(1, ME).owned();

        voterExits();
        assertThat(ownership.isValid()).as("for beforeRelease").isTrue();
        var saved = ownership.saveCheckpoint(new byte[] {7});
        assertThat(rig.finishCalls()).containsExactly(CallbackKind.BEFORE_RELEASE, CallbackKind.RELEASE);
        assertThat(hasReleased()).isFalse();
        storeSaves();

        assertThat(saved).isCompleted();
        assertThat(hasReleased()).isTrue();
        assertThat(rig.calls).isEmpty();
        rig.pass(500);
        rig.renew();
        assertThat(rig.finishCalls()).containsExactly(CallbackKind.LEAD);
        assertThat(rig.owned().epoch()).isEqualTo(ownership.epoch());
        assertThat(rig.owned().checkpoint()).hasValue(new byte[] {7});
        rig.pass(500);
        assertThat(hasReleased()).isFalse();
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getReleasedCount() == 0);
    }

    @Test
    void aTokenFencedOwnerKeepsItsLastSaveThroughALongOutage() {
        rig.log.ownership = OwnershipMode.TOKEN_FENCED;
        rig.implemented.add(CallbackKind.BEFORE_RELEASE);
        Ownership ownership = rig.leading(1, ME).owned();
        voterExits();
        var saved = ownership.saveCheckpoint(new byte[] {7});
        rig.finishCalls();

        assertSurvivesALongOutage(saved);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASED", "TOKEN_FENCED"})
    void theSaveOfAFailedLeadIsKeptThroughALongOutage(OwnershipMode mode) {
        rig.log.ownership = mode;
        rig.active().apply(rig.log.create("orders", StateKind.STATE_NONE, 1, ME, ME));
        rig.returnAll();
        rig.returns(rig.call(), new IllegalStateException("the database is down"));
        var saved = rig.owned().saveCheckpoint(new byte[] {7});
        voterExits();

        assertSurvivesALongOutage(saved);
    }

    private void assertSurvivesALongOutage(CompletionStage<Void> saved) {
        rig.pass(20_000);
        rig.renewAfterReconnect();
        rig.passWithLease(100);
        storeSaves();

        assertThat(saved).isCompleted();
        assertThat(rig.finishCalls()).containsExactly(CallbackKind.LEAD);
        assertThat(rig.owned().checkpoint()).hasValue(new byte[] {7});
    }

    @Test
    void releaseWaitsBrieflyForAnAction() {
        rig.leading(1, ME).owned().hold();

        voterExits();
        rig.pass(400);
        assertThat(rig.calls).isEmpty();
        rig.pass(200);

        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
    }

    @Test
    void aLongActionIsNoFailureAndTheNextOwnershipWaits() {
        rig.leading(1, ME).owned().hold();
        voterExits();
        rig.pass(4_000);
        rig.returnAll();
        rig.renewAfterReconnect();

        rig.passWithLease(60_000);
        assertThat(rig.calls).isEmpty();

        rig.apply(rig.log.change("orders", edit -> edit.leader(NONE).releasing(ME)));
        rig.passWithLease(10);
        rig.returnAll();
        rig.passWithLease(30_000);
        assertThat(rig.heartbeats())
                .allMatch(heartbeat -> heartbeat.getFailedLeadsCount() + heartbeat.getReleasedCount() == 0);
    }

    @Test
    void aNoticeChangesNothingWhileTheOtherVotersAreAMajority() {
        Ownership ownership = rig.leading(1, ME).owned();
        List.of("a", "b", "c").forEach(voter -> rig.grant(promiseOf(voter)));

        rig.grant(promiseOf("a").setExiting(true));
        assertThat(rig.calls).isEmpty();
        assertThat(ownership.isValid()).isTrue();

        rig.grant(promiseOf("b").setExiting(true));
        assertThat(rig.callKinds()).containsExactly(CallbackKind.RELEASE);
    }

    @Test
    void withAGracePeriodOnlyPartitionsWithACheckpointAreReleased() {
        rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.LEASE_GRACE_MS, 30_000L));
        List<Ownership> owned = rig.leading(2, ME).core.ownerships();
        var unused = owned.get(0).saveCheckpoint(new byte[] {7});
        rig.core.ownershipChanged((OwnershipHandle) owned.get(0), rig.nowNs);
        rig.tick();
        storeSaves();

        voterExits();
        rig.returnAll();

        assertThat(rig.core.ownerships()).containsExactly(owned.get(1));
        assertThat(hasReleased()).isTrue();
    }

    @Test
    void aPartitionThatIsServedWithoutAQuorumStays() {
        rig.log.ownership = OwnershipMode.TOKEN_FENCED;
        rig.log.failures =
                FailurePolicy.newBuilder().setServeWithoutQuorum(true).build();
        Ownership ownership = rig.leading(1, ME).owned();

        voterExits();

        assertThat(ownership.isValid()).isTrue();
        assertThat(hasReleased()).isTrue();
    }
}
