package io.muster.quorum.admission;

import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.NewestVoters;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A voter's description of its own storage, and what it knows about the voter that asks. A voter also answers this
 * before it takes part in the quorum.
 *
 * @param nodeId its node id
 * @param clusterId the cluster its storage was formatted for
 * @param directoryId the id of its storage directory
 * @param blank true if its Raft log is empty: no entry, no snapshot
 * @param knownDirectories directory ids of the other voters, recorded when it was admitted itself; empty before
 * @param notesVoters true if it has recorded every voter that announced itself since its own admission; only then does
 *     a missing record prove that a voter never took part
 * @param seen the latest that it knows about the node that asks; empty if that node never announced itself
 * @param voters the voters that are certain, as its log names them; empty if it has not read that yet
 * @param votersSince index of the log entry that names them
 * @param generation the {@link io.muster.metadata.image.Generation} of the quorum that it belongs to
 * @param newest the newest configuration in its log
 */
public record PeerLog(
        int nodeId,
        String clusterId,
        String directoryId,
        boolean blank,
        Map<Integer, String> knownDirectories,
        boolean notesVoters,
        Optional<VoterClaim> seen,
        List<VoterSeat> voters,
        long votersSince,
        long generation,
        NewestVoters newest) {
    public PeerLog {
        knownDirectories = Map.copyOf(knownDirectories);
        voters = List.copyOf(voters);
    }

    /** Whether it names that voter. */
    boolean names(String raftId) {
        return voters.stream().anyMatch(seat -> seat.raftId().equals(raftId));
    }

    /** The reply of a voter that reports only committed voters. */
    public PeerLog(
            int nodeId,
            String clusterId,
            String directoryId,
            boolean blank,
            Map<Integer, String> knownDirectories,
            boolean notesVoters,
            Optional<VoterClaim> seen,
            List<VoterSeat> voters,
            long votersSince,
            long generation) {
        this(
                nodeId,
                clusterId,
                directoryId,
                blank,
                knownDirectories,
                notesVoters,
                seen,
                voters,
                votersSince,
                generation,
                NewestVoters.UNKNOWN);
    }

    /** The reply of a voter that does not say who votes. */
    public PeerLog(
            int nodeId,
            String clusterId,
            String directoryId,
            boolean blank,
            Map<Integer, String> knownDirectories,
            boolean notesVoters,
            Optional<VoterClaim> seen) {
        this(
                nodeId,
                clusterId,
                directoryId,
                blank,
                knownDirectories,
                notesVoters,
                seen,
                List.of(),
                -1,
                Generation.FIRST);
    }

    /** The reply of a voter that keeps no records of others. */
    public PeerLog(
            int nodeId, String clusterId, String directoryId, boolean blank, Map<Integer, String> knownDirectories) {
        this(nodeId, clusterId, directoryId, blank, knownDirectories, false, Optional.empty());
    }
}
