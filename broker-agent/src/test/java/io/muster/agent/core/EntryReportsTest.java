package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.script.IdleWorkload;
import io.muster.client.status.RolloutGates;
import io.muster.log.v1.CandidacyRecord;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.rpc.v1.EntryRefusal;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.Released;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.SessionDown;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent's side of an election, with the messages in orders that real members rarely show. */
class EntryReportsTest {
    private static final String NAME = "primary";
    private static final Workload UNUSED = new IdleWorkload();

    private final AgentRig rig = new AgentRig().active();

    private ElectionEntry enter() {
        ElectionEntry entry = rig.entries().open(NAME, UNUSED, rig.nowNs);
        rig.core.enterElection(entry, rig.nowNs);
        rig.passWithLease(100);
        return entry;
    }

    private void leave(ElectionEntry entry) {
        rig.core.leaveElection(entry, rig.nowNs);
        rig.tick();
    }

    private Record candidacy(long entryId) {
        return Record.newBuilder()
                .setCandidacy(CandidacyRecord.newBuilder()
                        .setBrokerId(ME)
                        .setBrokerEpoch(rig.log.epoch(ME))
                        .setName(NAME)
                        .setEntryId(entryId))
                .build();
    }

    /** The batch of the first entry. */
    private void grant(ElectionEntry entry) {
        ResourceRecord.Builder resource = ResourceRecord.newBuilder()
                .setName(NAME)
                .setPartitions(1)
                .setReplicationFactor(1)
                .setStateKind(StateKind.STATE_NONE)
                .setOwnership(OwnershipMode.LEASED)
                .putAllRequiredTags(CodeTags.of(NAME))
                .setFirstSlot(rig.log.image().allocateSlots(1))
                .addReplicas(ME)
                .addLeaders(ME);
        rig.apply(rig.log.append(
                candidacy(entry.ref().getId()),
                Record.newBuilder().setResource(resource).build()));
    }

    private void assertNoFailure() {
        rig.passWithLease(2 * RolloutGates.WINDOW.toMillis());
        assertThat(rig.heartbeats()).flatMap(Heartbeat::getFailedLeadsList).isEmpty();
        assertThat(rig.heartbeats()).flatMap(Heartbeat::getBecameUnreadyList).isEmpty();
        assertThat(RolloutGates.isOpen(rig.core.rollout()))
                .as(rig.core.rollout().getProblem())
                .isTrue();
    }

    @Test
    void aGrantThatCrossesAWithdrawalIsReleasedWithoutLeadAndIsNoFailure() {
        ElectionEntry entry = enter();
        assertThat(rig.heartbeats()).flatMap(Heartbeat::getEnteredElectionsList).containsExactly(entry.ref());
        leave(entry);

        grant(entry);

        rig.passWithLease(100);
        assertThat(rig.heartbeats()).anySatisfy(heartbeat -> {
            assertThat(heartbeat.getLeftElectionsList()).containsExactly(entry.ref());
            assertThat(heartbeat.getReleasedList())
                    .extracting(Released::getLeaderEpoch)
                    .containsExactly(rig.log.at(NAME, 0).leaderEpoch());
        });
        assertNoFailure();
        assertThat(rig.calls).isEmpty();
    }

    @Test
    void aLaterEntryDoesNotLeadByTheGrantOfAnEarlierOne() {
        ElectionEntry first = enter();
        leave(first);
        ElectionEntry second = enter();

        grant(first);
        rig.apply(rig.log.change(
                NAME,
                edit -> edit.leader(NONE).releasing(ME),
                candidacy(second.ref().getId())));
        assertThat(rig.finishCalls()).doesNotContain(CallbackKind.LEAD);
        rig.apply(rig.log.change(NAME, edit -> edit.releasing(NONE).leader(ME)));

        assertThat(rig.finishCalls()).endsWith(CallbackKind.LEAD);
        assertThat(second.ownership()).isSameAs(rig.owned());
        assertThat(first.ownership()).isNull();
    }

    @Test
    void leavingDuringLeadClosesTheGuardAndIsNoFailure() {
        ElectionEntry entry = enter();
        grant(entry);
        rig.returnAll();
        Ownership owned = rig.owned();

        leave(entry);
        assertThat(owned.isValid()).isFalse();
        rig.returns(rig.call(), new IllegalStateException("its guard has thrown"));

        assertThat(rig.finishCalls()).doesNotContain(CallbackKind.LEAD);
        assertNoFailure();
    }

    @Test
    void anOwnerThatHasLeftIsNotReportedAsServingWhileTheLogLags() {
        ElectionEntry entry = enter();
        grant(entry);
        rig.finishCalls();
        rig.passWithLease(1000);

        leave(entry);
        rig.finishCalls();

        rig.passWithLease(3000);
        assertThat(rig.heartbeats())
                .flatMap(heartbeat -> heartbeat.getStatus().getReplicasList())
                .last()
                .returns(ReplicaStatus.State.RELEASING, ReplicaUpdate::getState);
    }

    @Test
    void aRefusedEntryIsRepeatedOnceASecondUntilItIsClosed() {
        ElectionEntry entry = enter();
        rig.down(SessionDown.newBuilder()
                .setEntryRefusal(EntryRefusal.newBuilder().setEntry(entry.ref()).setMessage("No room."))
                .build());

        List<Heartbeat> heartbeats = rig.heartbeatsDuring(5000);
        assertThat(entry.refusal()).isEqualTo("No room.");
        assertThat(heartbeats).flatMap(Heartbeat::getEnteredElectionsList).hasSizeBetween(3, 5);

        leave(entry);
        assertThat(rig.heartbeatsDuring(3000))
                .flatMap(Heartbeat::getEnteredElectionsList)
                .isEmpty();
    }
}
