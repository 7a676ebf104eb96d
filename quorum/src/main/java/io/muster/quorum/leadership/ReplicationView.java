package io.muster.quorum.leadership;

import io.muster.config.Voter;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RatisIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The replication position of each voter, as this voter knows it. It knows the positions of the others only while it
 * leads. Thread-safe.
 */
public final class ReplicationView {
    private final QuorumMembers members;
    private final RaftServer.Division division;

    /** @param division the Raft division of this voter */
    public ReplicationView(QuorumMembers members, RaftServer.Division division) {
        this.members = members;
        this.division = division;
    }

    /** @param directories the known storage directories, by node id */
    public ReplicationStatus status(Leadership leadership, Map<Integer, String> directories, ExitNotices exits) {
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        long end = log.getNextIndex() - 1;
        Map<Integer, Follower> followers = Follower.allOf(info).stream()
                .collect(Collectors.toMap(Follower::nodeId, follower -> follower, (a, b) -> a));
        List<ReplicationStatus.VoterStatus> statuses = new ArrayList<>();
        int self = RatisIds.nodeId(members.self());
        for (Voter voter : members.voters()) {
            boolean local = voter.id() == self;
            Follower follower = followers.get(voter.id());
            statuses.add(new ReplicationStatus.VoterStatus(
                    voter.id(),
                    directories.getOrDefault(voter.id(), ""),
                    voter.endpoint().toString(),
                    local ? end : follower == null ? -1 : follower.matchIndex(),
                    local ? 0 : follower == null ? -1 : follower.silentMs(),
                    members.ofNode(voter.id())
                            .filter(id -> exits.isExiting(id.toString(), System.nanoTime()))
                            .isPresent()));
        }
        return new ReplicationStatus(
                leadership, end, log.getLastCommittedIndex(), info.getLastAppliedIndex(), List.copyOf(statuses));
    }

    /** The voters according to the log itself, "id@host:port", in order of id. */
    public List<String> votersInLog() {
        return division.getRaftConf().getLogEntryIndex() < 0
                ? List.of()
                : members.voters().stream().map(Voter::toString).toList();
    }

    /**
     * The position that a follower has acknowledged to this leader; empty if this voter does not lead, or has had no
     * reply from it since it leads.
     */
    public Optional<VoterPosition> acknowledgedBy(int nodeId) {
        if (!division.getInfo().isLeader()) {
            return Optional.empty();
        }
        long term = division.getInfo().getCurrentTerm();
        return Follower.allOf(division.getInfo()).stream()
                .filter(follower -> follower.nodeId() == nodeId && follower.matchIndex() >= 0)
                .findFirst()
                .map(follower -> {
                    TermIndex at = division.getRaftLog().getTermIndex(follower.matchIndex());
                    return at == null
                            ? new VoterPosition(term, 0, -1)
                            : new VoterPosition(term, at.getTerm(), at.getIndex());
                });
    }

    /** When a follower last replied, on the clock of {@code nowNs}; empty unless this voter leads. */
    public OptionalLong lastAnswerNs(int nodeId, long nowNs) {
        return Follower.lastAnswerNs(division.getInfo(), nodeId, nowNs);
    }
}
