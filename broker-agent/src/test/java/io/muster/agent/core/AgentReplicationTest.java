package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.Callback;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ReadyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** The agent's part of replicated resources, and stored partitions that are orphans. */
class AgentReplicationTest {
    private static final int ME = AgentRig.ME;

    /** "log/0" on this broker and on broker 2; {@code prepare} is in progress. */
    private static AgentRig replicated(int leader) {
        return new AgentRig().replicating(leader);
    }

    /** Makes the calls that are due, one after the other, and returns what they were. */
    private static List<String> work(AgentRig rig) throws Exception {
        List<String> calls = new ArrayList<>();
        Workload workload = new Workload() {
            @Override
            public void replicasChanged(ReplicaView view) {
                calls.add("view: leader "
                        + (view.leader() == null ? "none" : view.leader().nodeId()) + ", ready "
                        + new TreeSet<>(view.ready()));
            }

            @Override
            public LogPosition position(Partition partition) {
                return new LogPosition(3, 77);
            }

            @Override
            public void lead(Ownership ownership) {}

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
        while (!rig.calls.isEmpty()) {
            Callback call = rig.calls.get(0);
            if (call instanceof Callback.ReplicasChanged changed) {
                changed.view().tell(workload);
            } else {
                calls.add(call.kind().name());
            }
            rig.returns(call, null);
        }
        return calls;
    }

    @Test
    void theViewFollowsPrepareAndReleaseAndPrecedesLead() throws Exception {
        AgentRig rig = replicated(ME);
        assertThat(work(rig)).containsExactly("PREPARE", "view: leader 1, ready [1, 2]", "LEAD");

        rig.apply(rig.log.change("log", edit -> edit.leader(2)));

        assertThat(work(rig)).containsExactly("RELEASE", "view: leader 2, ready [1, 2]");
    }

    @Test
    void anEvictedFollowerIsToldAndNeitherPreparesAgainNorReportsItself() throws Exception {
        AgentRig rig = replicated(2);
        work(rig);

        rig.apply(rig.log.change("log", edit -> edit.ready(ME, false)));

        assertThat(work(rig)).containsExactly("view: leader 2, ready [2]");
        rig.passWithLease(1500);
        assertThat(rig.heartbeats()).allMatch(heartbeat -> heartbeat.getBecameReadyCount() == 0);
    }

    @Test
    void changesDuringACallAreMergedAndAPeersRestartIsOne() throws Exception {
        AgentRig rig = replicated(ME);
        work(rig);
        rig.apply(rig.log.change("log", edit -> edit.ready(2, false)));
        rig.apply(rig.log.change("log", edit -> edit.ready(2, true)));
        rig.apply(rig.log.change("log", edit -> edit.ready(2, false)));
        assertThat(work(rig)).hasSize(2);

        rig.apply(rig.log.register(2, "again"));

        assertThat(work(rig)).containsExactly("view: leader 1, ready [1]");
    }

    @Test
    void aLaggingFollowerIsProposedForEvictionUntilTheImageShowsIt() throws Exception {
        AgentRig rig = replicated(ME);
        work(rig);
        CompletionStage<Void> write =
                rig.owned().readySet().track(0, 5, Duration.ofMillis(700)).committed(5);
        rig.core.ownershipChanged(rig.changed.get(0), rig.nowNs);

        rig.passWithLease(2500);
        List<ReadyChange> sent = rig.heartbeats().stream()
                .flatMap(heartbeat -> heartbeat.getReadyChangesList().stream())
                .toList();
        assertThat(sent).hasSize(2).containsOnly(sent.get(0));
        assertThat(sent.get(0).getVersion()).isEqualTo(rig.log.at("log", 0).version());
        assertThat(sent.get(0).getEvicted(0).getBrokerId()).isEqualTo(2);
        assertThat(write).isNotDone();

        rig.apply(rig.log.change("log", edit -> edit.ready(2, false)));
        rig.sent.clear();
        rig.pass(1500);
        assertThat(write).isCompleted();
        assertThat(rig.heartbeats()).isNotEmpty().allMatch(heartbeat -> heartbeat.getReadyChangesCount() == 0);
    }

    @Test
    void aWriteDoesNotWaitForTheNewReplicaOfARaisedMinimum() throws Exception {
        AgentRig rig = new AgentRig().active();
        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(2).build();
        rig.apply(rig.log.create("log", StateKind.STATE_DURABLE, 1, ME, ME, 2));
        rig.apply(rig.log.change("log", edit -> edit.ready(2, false).adding(2, true)));
        work(rig);
        assertThat(rig.owned().readySet().mayAcknowledge(Set.of(ME))).isTrue();

        rig.apply(rig.log.change("log", edit -> edit.adding(2, false)));
        assertThat(rig.owned().readySet().mayAcknowledge(Set.of(ME))).isFalse();
    }

    @Test
    void thePositionIsReportedWhileNoReadyReplicaCanLead() throws Exception {
        AgentRig rig = replicated(2);
        work(rig);

        rig.apply(rig.log.change(
                "log",
                edit -> edit.leader(PartitionState.NONE).ready(ME, false),
                rig.log.state(2, BrokerState.FENCED)));
        work(rig);
        rig.pass(10);
        assertThat(rig.heartbeat().getPositions(0).getPosition()).isEqualTo(77);

        rig.apply(rig.log.change("log", edit -> edit.leader(2), rig.log.state(2, BrokerState.UNFENCED)));
        work(rig);
        rig.sent.clear();
        rig.pass(1500);
        assertThat(rig.heartbeats()).isNotEmpty().allMatch(heartbeat -> heartbeat.getPositionsCount() == 0);
    }

    private static AgentRig storing(Partition... partitions) {
        return new AgentRig(Settings.DEFAULTS, new LocalData("data", List.of(partitions)));
    }

    @Test
    void anOrphanIsDroppedBeforeItsSuccessorIsPreparedAndAnAssignedPartitionIsKept() {
        AgentRig rig =
                storing(new Partition("kept", 2, 0), new Partition("log", 3, 0), new Partition("unknown", 999, 0));
        rig.log.register(ME, "earlier");
        rig.log.create("kept", StateKind.STATE_DURABLE, 1, PartitionState.NONE, ME);
        rig.log.create("log", StateKind.STATE_DURABLE, 1, PartitionState.NONE, ME);
        rig.log.delete("log");
        rig.log.create("log", StateKind.STATE_DURABLE, 1, PartitionState.NONE, ME);

        rig.active();

        assertThat(rig.sent.get(0).getRegister().getBroker().getDataId()).isEqualTo("data");
        assertThat(rig.calls)
                .extracting(call -> call.kind() + " " + call.partition())
                .containsExactlyInAnyOrder("DROP log/0", "PREPARE kept/0");
    }

    @Test
    void anOrphanIsKeptWhileItsResourceLacksALeader() {
        AgentRig rig = storing(new Partition("log", 2, 0), new Partition("deleted", 1, 0));
        rig.log.register(2, "other");
        rig.log.create("log", StateKind.STATE_DURABLE, 1, PartitionState.NONE, 2);
        rig.leaderlessResources.add(2L);

        rig.active();

        assertThat(rig.calls)
                .extracting(call -> call.kind() + " " + call.partition())
                .containsExactly("DROP deleted/0");
    }

    @Test
    void noOrphanIsDroppedAfterARestore() {
        AgentRig rig = storing(new Partition("log", 1, 0));
        rig.log.restore(rig.log.image());

        rig.active();

        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
        assertThat(rig.calls).isEmpty();
    }
}
