package io.muster.controller.decide.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VoterPlanTest {
    private static final long SILENT_MS = 2_000;

    private static String endpoint(int node) {
        return "host" + node + ":9093";
    }

    static List<VoterSeat> initial(int voters) {
        return IntStream.rangeClosed(1, voters)
                .mapToObj(id -> new VoterSeat(Integer.toString(id), id, endpoint(id)))
                .toList();
    }

    private static DescribeNodeReply node(int id, String raftId) {
        return DescribeNodeReply.newBuilder()
                .setProtocol(PeerVersion.PROTOCOL)
                .setClusterId("c")
                .setNodeId(id)
                .setRaftId(raftId)
                .setQuorumEndpoint(endpoint(id))
                .build();
    }

    /** With all voters answering but {@code down}. */
    private static VoterPlan plan(
            ChangeVotersRequest.Builder request, List<VoterSeat> now, int down, DescribeNodeReply... newcomer) {
        List<VoterStatus> statuses = now.stream()
                .map(seat -> new VoterStatus(
                        seat.nodeId(), "", seat.endpoint(), 9, seat.nodeId() == down ? 5 * SILENT_MS : SILENT_MS / 2))
                .toList();
        return VoterPlan.of(
                request.build(),
                "c",
                now,
                statuses,
                SILENT_MS,
                newcomer.length == 0 ? Optional.empty() : Optional.of(newcomer[0]));
    }

    private static void refused(
            String words,
            ChangeVotersRequest.Builder request,
            List<VoterSeat> now,
            int down,
            DescribeNodeReply... newcomer) {
        assertThatThrownBy(() -> plan(request, now, down, newcomer))
                .hasMessageContaining(words)
                .hasMessageEndingWith(".");
    }

    private static ChangeVotersRequest.Builder add(int node) {
        return ChangeVotersRequest.newBuilder().setAdd(node);
    }

    private static ChangeVotersRequest.Builder remove(int node) {
        return ChangeVotersRequest.newBuilder().setRemove(node);
    }

    @Test
    void aVoterIsAddedAndItsLostDiskIsReplaced() {
        VoterPlan four = plan(add(4), initial(3), 0, node(4, "4-a"));
        assertThat(four.sentence()).isEqualTo("Node 4 joined the quorum; a quorum of 4 tolerates 1 failure");
        assertThat(plan(add(4), four.next(), 0, node(4, "4-a")).next()).isEqualTo(four.next());
        VoterPlan replaced = plan(add(4), four.next(), 4, node(4, "4-b"));
        assertThat(replaced.next()).extracting(VoterSeat::raftId).containsExactly("1", "2", "3", "4-b");
        assertThat(replaced.sentence()).startsWith("Node 4 rejoined the quorum with a new directory");
        assertThat(plan(add(5).setRemove(2), initial(3), 2, node(5, "5-a")).next())
                .extracting(VoterSeat::nodeId)
                .containsExactly(1, 3, 5);
    }

    @Test
    void aChangeThatWouldEndAllDecisionsIsRefused() {
        refused("would have no majority", remove(2), initial(3), 3);
        assertThat(plan(remove(3), initial(3), 3).next()).hasSize(2);
        refused("last voter", remove(1), initial(1), 0);
    }

    @Test
    void whatCannotVoteIsRefusedWithTheWayToIt() {
        refused("names no voter", ChangeVotersRequest.newBuilder(), initial(3), 0);
        assertThat(plan(remove(7), initial(3), 0).sentence()).isEqualTo("Node 7 is not a voter");
        assertThat(plan(add(2), initial(3), 0, node(2, "2")).sentence()).isEqualTo("Node 2 is already a voter");
        DescribeNodeReply moved =
                node(2, "2").toBuilder().setQuorumEndpoint("elsewhere:1").build();
        refused("which cannot change", add(2), initial(3), 0, moved);
        refused("does not respond", add(4), initial(3), 0);
        refused("That address belongs to node 5", add(4), initial(3), 0, node(5, "5-a"));
        refused("no controller role", add(4), initial(3), 0, node(4, ""));
        refused("has not found this quorum", add(4), initial(3), 0, node(4, "4"));
        refused(
                "Node 4 runs a release before 0.6.0 (0.5.0)",
                add(4),
                initial(3),
                0,
                node(4, "4-aa").toBuilder().clearProtocol().setVersion("0.5.0").build());
    }

    @Test
    void aNodeReplacesOnlyASilentVoterWithItsIdAndAddress() {
        ChangeVotersRequest.Builder itself = add(3).setOnlyToReplaceItself(true);
        DescribeNodeReply blank = node(3, "3-a");

        assertThat(plan(itself, initial(3), 3, blank).next())
                .extracting(VoterSeat::raftId)
                .containsExactly("1", "2", "3-a");
        refused("Voter 3 still responds", itself, initial(3), 0, blank);
        refused("has no voter 3 at host3", itself, initial(2), 0, blank);
        refused(
                "has no voter 3 at copy:1",
                itself,
                initial(3),
                3,
                blank.toBuilder().setQuorumEndpoint("copy:1").build());
    }

    @Test
    void onlyAVoterCanBeReplaced() {
        refused("Node 7 is not a voter, so it cannot be replaced", add(4).setRemove(7), initial(3), 0, node(4, "4-a"));
        refused("Node 7 is not a voter, so it cannot be replaced", add(2).setRemove(7), initial(3), 0, node(2, "2-a"));
        refused("Node 2 is a voter already", add(2).setRemove(1), initial(3), 0, node(2, "2"));
    }

    @Test
    void aFinishedReplacementCanBeRepeated() {
        List<VoterSeat> done =
                plan(add(4).setRemove(2), initial(3), 0, node(4, "4-a")).next();
        assertThat(plan(add(4).setRemove(2), done, 0, node(4, "4-a")).next()).isEqualTo(done);
        assertThat(plan(add(4).setRemove(4), done, 0, node(4, "4-a")).next()).isEqualTo(done);
    }
}
