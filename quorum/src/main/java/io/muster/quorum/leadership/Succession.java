package io.muster.quorum.leadership;

import io.muster.quorum.VoterPosition;
import java.util.List;

/**
 * Decides when a follower that has lost its leader becomes a candidate. If two followers become candidates at the same
 * time, each votes for itself, nobody wins, and the quorum has no leader for another election timeout or two.
 *
 * <p>Each follower polls the others first. All derive the same order from the replies: the longest log comes first, and
 * the lowest node id among equals. The first becomes a candidate at once. Each of the others waits for one more turn,
 * and polls again before it acts. Voters that are down take no turn. A voter that does not reply keeps the turn that its
 * node id gives it, because it may be slow and about to become a candidate.
 *
 * <p>This only decides when an election starts. Who wins it is decided by Raft's own rules. Used by one thread.
 */
final class Succession {
    private final int self;
    private final int majority;
    private boolean polled;
    private long firstPollNs;

    /** @param majority number of votes that a leader needs, its own included */
    Succession(int self, int majority) {
        this.self = self;
        this.majority = majority;
    }

    /**
     * How long to wait before the next poll; 0 if this voter should become a candidate now.
     *
     * @param own term and end of this voter's log
     * @param others replies of the other voters, without the lost leader
     * @param turnNs length of one turn: enough for several polls
     * @param nowNs monotonic time
     */
    long waitNs(VoterPosition own, List<PollReply> others, long turnNs, long nowNs) {
        if (others.stream().anyMatch(other -> other.at().term() > own.term())) {
            return turnNs; // it is a candidate already, and its request for a vote is on its way
        }
        if (1 + others.stream().filter(other -> mayVote(other, own)).count() < majority) {
            return turnNs;
        }
        if (!polled) { // not before: after a poll that timed out on both, two voters would get the same turn
            polled = true;
            firstPollNs = nowNs;
        }
        long turn = others.stream().filter(other -> precedes(other, own)).count();
        return Math.max(0, turn * turnNs - (nowNs - firstPollNs));
    }

    private static boolean mayVote(PollReply other, VoterPosition own) {
        return other.reach() == PollReply.Reach.REPLIED && !own.logEndsBefore(other.at());
    }

    private boolean precedes(PollReply other, VoterPosition own) {
        return switch (other.reach()) {
            case REPLIED -> own.logEndsBefore(other.at()) || (!other.at().logEndsBefore(own) && other.nodeId() < self);
            case SILENT -> other.nodeId() < self;
            case DOWN -> false;
        };
    }
}
