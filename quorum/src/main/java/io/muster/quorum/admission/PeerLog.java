package io.muster.quorum.admission;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.NewestVoters;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A voter's answer to another one. A voter also answers before it takes part in the quorum.
 *
 * @param directoryId the id of its storage directory
 * @param seen the latest that it knows about the node that asks; empty if that node never announced itself
 */
public record PeerLog(
        int nodeId, String clusterId, String directoryId, Log log, State state, Optional<VoterClaim> seen) {
    /**
     * The Raft log on a voter's disk.
     *
     * @param isBlank true if it has no entry and no snapshot
     * @param id the id of the metadata log; 0 if no batch is committed here, or the log is older than log ids
     * @param generation the {@link io.muster.metadata.image.Generation} of the quorum that it belongs to
     * @param voters the last committed voters; empty if they are not known
     * @param votersSince index of the log entry that names them
     * @param newest the newest configuration, which may not be committed
     */
    public record Log(
            boolean isBlank, long id, long generation, List<VoterSeat> voters, long votersSince, NewestVoters newest) {
        public Log {
            voters = List.copyOf(voters);
        }

        public static Log blank(long generation) {
            return new Log(true, 0, generation, List.of(), -1, NewestVoters.UNKNOWN);
        }

        boolean names(String raftId) {
            return voters.stream().anyMatch(seat -> seat.raftId().equals(raftId));
        }

        /** An unknown id proves nothing. */
        public boolean differsFrom(long logId) {
            return id != 0 && logId != 0 && id != logId;
        }
    }

    /**
     * A voter's config, and how far its start has come.
     *
     * @param clusterName empty if its config has none
     * @param listed the node ids in its {@code controller.quorum.voters}
     */
    public record State(String clusterName, String raftId, Set<Integer> listed, Set<Flag> flags) {
        public State {
            listed = Set.copyOf(listed);
            flags = Set.copyOf(flags);
        }
    }

    /** What a voter says about itself. */
    public enum Flag {
        /** It runs a release before the previous one, so the rest of its answer cannot be trusted. */
        UNSUPPORTED_RELEASE,
        /** It runs the previous release, which may keep the log at a format level that this version does not run at. */
        PREVIOUS_RELEASE,
        /** It has recorded every voter that announced itself. Only then does a missing record prove anything. */
        NOTES_VOTERS,
        /** Its directory was admitted, at this start or an earlier one. */
        DIRECTORY_ADMITTED,
        /** Its present process was admitted. */
        ADMITTED,
        HAS_LEADER,
        /** It cannot vote until a voter change adds it. */
        AWAITS_ADDITION,
        /** It is blank, but has seen a log of this cluster on another node. */
        KNOWS_LOG
    }

    public boolean is(Flag flag) {
        return state.flags().contains(flag);
    }

    public PeerLog withSeen(Optional<VoterClaim> known) {
        return new PeerLog(nodeId, clusterId, directoryId, log, state, known);
    }

    /** Whether the claim comes from another cluster or another log. */
    public boolean isForeign(VoterClaim claim) {
        return !claim.clusterId().equals(clusterId) || log.differsFrom(claim.logId());
    }

    /** Whether this voter keeps a record of the claim, if that is from one of its voters. */
    public boolean records(VoterClaim claim) {
        return claim.nodeId() != nodeId
                && !isForeign(claim)
                && !(isNew() && claim.reached().lastIndex() >= 0);
    }

    /** A new directory may replace a lost one, so it cannot vouch for a voter with a log. */
    boolean isNew() {
        return log.isBlank() && !is(Flag.DIRECTORY_ADMITTED);
    }
}
