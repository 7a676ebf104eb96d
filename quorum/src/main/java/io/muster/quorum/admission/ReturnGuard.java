package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.quorum.files.WayBack;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides whether a voter that took part before may do so again. It may only if its directory still holds everything
 * that other voters know about it. Pure.
 *
 * <p><b>The danger.</b> A directory restored from an older copy (a backup, or a snapshot of a disk or machine) has lost
 * votes and acknowledged entries. Suppose that voters 1 and 2 commit an entry while 3 is away. Then 1 returns with an
 * older copy and 2 is down. Voters 1 and 3 are a majority that lacks the committed entry.
 *
 * <p><b>What is known elsewhere.</b> Before a voter's process votes or acknowledges anything, it announces its start
 * number to every voter that it can reach, and at least as many as form a majority with it have stored the number on
 * disk ({@link VoterNotes}). While it runs, it keeps announcing it to the others, together with the position of its log
 * and term. The leader also knows what this voter acknowledged to it. So:
 *
 * <ul>
 * <li><i>A copy from between two starts, or from just after the format</i>: the next start would reuse a number. Any
 * voter that stored that number and replies stops it.
 * <li><i>A copy that crosses no start</i> (taken while the last process was running): the next number is right, but the
 * log or term is behind what this voter announced to the others or acknowledged to the leader.
 * <li><i>A copy whose newer original ran only while every voter that now replies was away</i>: none of them can know.
 * But the files of such a copy have other inode numbers than its last process recorded, unless a whole disk was rolled
 * back below the file system. Then <em>every</em> other voter must reply ({@code moved}).
 * </ul>
 *
 * <p><b>Liveness.</b> Otherwise it is enough if as many voters reply as form a majority with this one. So a voter that
 * is down for good blocks nobody, and with fewer voters there is no quorum anyway. A voter replies before it takes part
 * itself, so voters that start together admit each other.
 *
 * <p><b>Not covered.</b> A disk that was rolled back below the file system, if the only other voter that replies was
 * away ever since. Half of the quorum's memory is then lost and the rest is down.
 */
public final class ReturnGuard {
    private ReturnGuard() {}

    /** How many of the others must reply; the same number must record this start. */
    public static int others(List<Voter> voters, boolean moved) {
        return moved ? voters.size() - 1 : voters.size() / 2;
    }

    /**
     * Decides from the replies of the others.
     *
     * @param self the returning voter's claim
     * @param moved true if its files are not where its last process left them
     * @param placeFile the file that an operator deletes to confirm that the directory is the newest
     * @param voters all initial voters, including itself
     * @param answers the replies of the others that could be reached
     */
    public static Verdict judge(
            VoterClaim self, boolean moved, String placeFile, List<Voter> voters, Collection<PeerLog> answers) {
        Map<Integer, String> directories = new TreeMap<>();
        for (PeerLog answer : answers) {
            if (!answer.clusterId().equals(self.clusterId())) {
                return foreign(self.nodeId(), self.clusterId(), answer);
            }
            String forgotten = answer.seen().map(self::forgets).orElse("");
            if (!forgotten.isEmpty()) {
                return new Verdict.Refuse(refusal(self.nodeId(), self.directoryId(), answer.nodeId(), forgotten));
            }
            if (answer.nodeId() != self.nodeId()) {
                directories.put(answer.nodeId(), answer.directoryId());
            }
        }
        int needed = others(voters, moved);
        if (directories.size() >= needed) {
            return new Verdict.Admit(directories);
        }
        String silent = silent(self.nodeId(), voters, directories.keySet()).stream()
                .map(Voter::toString)
                .collect(Collectors.joining(", "));
        return new Verdict.Wait(
                moved
                        ? "The directory of voter " + self.nodeId()
                                + " was copied, moved or restored since the node last ran. Every other voter must confirm that it is the "
                                + "newest version; waiting for " + silent
                                + ". Start them. If you are certain that it is the newest version (you moved it "
                                + "while the node was stopped), stop this node, delete " + placeFile
                                + " and start it again."
                        : "Voter " + self.nodeId()
                                + " must confirm with the other voters that its directory is the newest version "
                                + "before it votes: " + needed
                                + " must reply; waiting for " + silent + ". Start them.");
    }

    static String refusal(int nodeId, String directoryId, int witness, String forgotten) {
        return "The directory of voter " + nodeId + " (" + directoryId + ") has lost data that voter "
                + witness
                + " knows of: " + forgotten
                + ". It was restored from an older copy, has lost files, or is in use by two nodes. If this voter "
                + "voted now, committed changes could be lost. " + WayBack.of(nodeId);
    }

    static Verdict foreign(int nodeId, String clusterId, PeerLog answer) {
        return new Verdict.Refuse("Voter " + answer.nodeId() + " belongs to cluster " + answer.clusterId()
                + " but this node's directory belongs to cluster " + clusterId
                + "; correct controller.quorum.voters, or format the directory of voter " + nodeId
                + " for the right cluster.");
    }

    static List<Voter> silent(int nodeId, List<Voter> voters, Set<Integer> answered) {
        return voters.stream()
                .filter(voter -> voter.id() != nodeId && !answered.contains(voter.id()))
                .toList();
    }
}
