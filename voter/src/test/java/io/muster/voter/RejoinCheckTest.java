package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.LogMark;
import io.muster.rpc.v1.VoterHalt;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Voter 3 of five has diverged, and voter 1 leads. */
class RejoinCheckTest implements RejoinCheck.Others {
    private static final LogMark OTHER = LogMark.newBuilder().setDigest(7).build();

    private final Map<Integer, DescribeNodeReply.Builder> nodes = new TreeMap<>();
    private final RejoinCheck check = new RejoinCheck(3, this);
    private boolean commits = true;

    RejoinCheckTest() {
        List<String> seats =
                IntStream.rangeClosed(1, 5).mapToObj(id -> id + "@host:" + id).toList();
        for (int id = 1; id <= 5; id++) {
            nodes.put(
                    id,
                    DescribeNodeReply.newBuilder()
                            .setNodeId(id)
                            .setRaftId(Integer.toString(id))
                            .setControllerId(1)
                            .addAllRaftVoters(seats)
                            .setMark(LogMark.getDefaultInstance()));
        }
    }

    @Override
    public List<DescribeNodeReply> describe() {
        return nodes.values().stream().map(DescribeNodeReply.Builder::build).toList();
    }

    @Override
    public boolean agrees(DescribeNodeReply leader, LogMark mark) {
        return !mark.equals(OTHER);
    }

    @Override
    public boolean commits() {
        return commits;
    }

    private DescribeNodeReply.Builder node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    @Test
    void aMajorityWithoutItIsEnoughAlsoWithAVoterOfTheLastRelease() {
        nodes.remove(5);
        node(4).clearMark();

        assertThat(check.objection()).isEmpty();
    }

    @Test
    void itWaitsIfTheLeaderMayBeTheWrongOne() {
        node(2).setMark(OTHER);
        node(4).setMark(OTHER);

        assertThat(check.objection()).contains("only 2 of 5 voters agree with leader 1");
    }

    @Test
    void aVoterWithoutItsFilesOrWithoutThatLeaderDoesNotCount() {
        node(2).setHalt(VoterHalt.newBuilder().setFilesLost(true));
        node(4).setControllerId(-1);

        assertThat(check.objection()).contains("only 2 of 5 voters agree with leader 1");
    }

    @Test
    void itWaitsForALeaderThatCommits() {
        commits = false;
        assertThat(check.objection()).contains("the other voters do not commit");

        nodes.remove(1);
        assertThat(check.objection()).contains("the other voters have no leader");
    }

    @Test
    void votersRejoinOneAtATime() {
        node(4).setHalt(VoterHalt.getDefaultInstance());
        assertThat(check.objection()).isEmpty();

        node(4).clearHalt().setRaftId("4-0123456789ab");
        assertThat(check.objection()).contains("voter 4 rejoins first");

        node(2).setHalt(VoterHalt.getDefaultInstance());
        assertThat(check.objection()).contains("voter 2 rejoins first");
    }
}
