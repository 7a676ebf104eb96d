package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.quorum.files.WayBack;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides whether a voter with a blank Raft log may vote. It also decides this for a voter that never had confirmation
 * that the others recorded it. Pure.
 *
 * <p><b>The danger.</b> The Raft id of an initial voter is its node id. So a voter whose disk was lost and formatted
 * again looks like the old one, and so does one whose directory was restored to its state just after formatting. It has
 * forgotten which entries it acknowledged and whom it voted for. Together with a lagging voter, it could elect a leader
 * that lacks committed entries.
 *
 * <p><b>Why a majority of "blank" answers is not enough.</b> Voters 1 and 2 commit an entry while 3 is away. Then 1
 * loses its disk and 2 is unreachable. Voters 1 and 3 are both blank and form a majority, and the entry would be lost.
 *
 * <p><b>The rule.</b> The question is whether this node id can ever have voted or acknowledged anything. Before a voter
 * does so for the first time, more than half of the <em>others</em> have recorded on their disks that it takes part
 * ({@link VoterNotes}). So a blank voter asks more than half of the others. Any two such sets share a voter. If none of
 * those asked has recorded this node id, it never took part, whatever was committed in the meantime. It is then
 * equivalent to a voter that was off since the beginning, and is admitted at any time. If one of them has recorded it,
 * its disk has lost that history, and it is refused. While neither is certain, it waits.
 *
 * <p>A voter may have been admitted and have crashed before the others confirmed that they recorded it. It may then be
 * recorded, but with this directory and an earlier start, and its log and term must still be as far as recorded.
 *
 * <p>If a voter that holds a log was admitted by a version that kept no such records, its "no record" proves nothing,
 * so the blank voter is refused.
 *
 * <p>So in a quorum of three, the first start of each voter needs both others once, at any time. Later starts need
 * fewer ({@link ReturnGuard}).
 */
final class BlankVoteGuard {
    private BlankVoteGuard() {}

    /**
     * How many of the others must confirm that they never saw this voter take part, and must then record that it does.
     */
    static int others(List<Voter> voters) {
        return voters.size() < 2 ? 0 : (voters.size() - 1) / 2 + 1;
    }

    /** As {@link #judge(PeerLog, Optional, List, Collection)}, for a voter that was never admitted. */
    static Verdict judge(PeerLog self, List<Voter> voters, Collection<PeerLog> answers) {
        return judge(self, Optional.empty(), voters, answers);
    }

    /**
     * Decides from the replies of the others.
     *
     * @param self the blank voter, as it describes itself
     * @param joining its claim if it was admitted in an earlier process that may not have informed the others;
     *     otherwise empty
     * @param voters all initial voters, including itself
     * @param answers the replies of the others that could be reached
     */
    static Verdict judge(PeerLog self, Optional<VoterClaim> joining, List<Voter> voters, Collection<PeerLog> answers) {
        Map<Integer, PeerLog> byNode = new TreeMap<>();
        for (PeerLog answer : answers) {
            if (!answer.clusterId().equals(self.clusterId())) {
                return ReturnGuard.foreign(self.nodeId(), self.clusterId(), answer);
            }
            if (answer.nodeId() != self.nodeId()) {
                byNode.put(answer.nodeId(), answer);
            }
        }
        for (PeerLog answer : byNode.values()) {
            if (answer.seen().isPresent()) {
                VoterClaim seen = answer.seen().get();
                boolean known =
                        joining.isPresent() && joining.get().forgets(seen).isEmpty();
                if (!known) {
                    return new Verdict.Refuse(refusal(
                            self,
                            answer,
                            "has recorded that it participated"
                                    + (seen.directoryId().equals(self.directoryId())
                                            ? " with the same directory, up to start " + seen.start()
                                            : " with directory " + seen.directoryId())));
                }
            } else if (!answer.blank() && !answer.notesVoters()) {
                return new Verdict.Refuse(refusal(
                        self,
                        answer,
                        "has committed entries but was admitted by a version that kept no record of other voters, so this voter "
                                + "may have participated"));
            }
        }
        int needed = others(voters);
        if (byNode.size() >= needed) {
            return new Verdict.Admit(byNode.values().stream()
                    .collect(Collectors.toMap(PeerLog::nodeId, PeerLog::directoryId, (a, b) -> a, TreeMap::new)));
        }
        List<Voter> silent = ReturnGuard.silent(self.nodeId(), voters, byNode.keySet());
        return new Verdict.Wait("The log of voter " + self.nodeId() + " is blank. It may vote only after " + needed
                + " of the "
                + (voters.size() - 1) + " other voters have confirmed that it never participated; waiting for "
                + silent.stream().map(Voter::toString).collect(Collectors.joining(", ")) + ". Start all voters.");
    }

    private static String refusal(PeerLog self, PeerLog holder, String what) {
        return "The log of voter " + self.nodeId() + " is blank (directory " + self.directoryId() + ") but voter "
                + holder.nodeId() + " " + what
                + ". This voter's directory was lost, reformatted, or restored to an empty state. If it voted now, committed"
                + " changes could be lost. " + WayBack.of(self.nodeId());
    }
}
