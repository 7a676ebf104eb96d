package io.muster.quorum.admission;

import io.muster.quorum.VoterPosition;

/**
 * What a voter says about itself to another voter. The other one stores it and compares later claims with it.
 *
 * @param nodeId its node id
 * @param clusterId its cluster
 * @param directoryId its storage directory
 * @param start the number of its process start on that directory
 * @param run a random id of that process, because two processes may use the same number if one of them has an older
 *     copy
 * @param reached the position of its term and log
 * @param raftId its Raft id; another one is another voter, whose past is not its own
 * @param logId the id of the metadata log on its disk; 0 if unknown
 * @param recordsTruncations true if no truncation has lowered {@code reached}; false after a run of a release before 0.4.0
 */
public record VoterClaim(
        int nodeId,
        String clusterId,
        String directoryId,
        long start,
        String run,
        VoterPosition reached,
        String raftId,
        long logId,
        boolean recordsTruncations) {
    /** Of an initial voter. */
    public VoterClaim(int nodeId, String clusterId, String directoryId, long start, String run, VoterPosition reached) {
        this(nodeId, clusterId, directoryId, start, run, reached, Integer.toString(nodeId), 0, false);
    }

    /** The same claim with another position. */
    public VoterClaim withReached(VoterPosition further) {
        return new VoterClaim(nodeId, clusterId, directoryId, start, run, further, raftId, logId, recordsTruncations);
    }

    private boolean isSameProcess(VoterClaim other) {
        return directoryId.equals(other.directoryId) && start == other.start && run.equals(other.run);
    }

    /**
     * Compares this claim with {@code known}, which is certain. Returns a clause that tells the operator what was lost,
     * or an empty string if nothing was. The position is not compared within one process, because a running process
     * loses nothing.
     */
    public String forgets(VoterClaim known) {
        if (!raftId.equals(known.raftId)) {
            return "";
        }
        if (!directoryId.equals(known.directoryId)) {
            return "it participated with directory " + known.directoryId + ", but its directory is now " + directoryId;
        }
        if (isSameProcess(known)) {
            return "";
        }
        if (start <= known.start) {
            return "process start " + known.start + " of this directory is recorded there, but this is only start "
                    + "number "
                    + start;
        }
        // An earlier release keeps no record, so a later term must stand for a truncation whose new entries have not
        // arrived.
        boolean mayBeTruncated = !recordsTruncations && reached.term() > known.reached.term();
        if (!mayBeTruncated && reached.logEndsBefore(known.reached)) {
            return "this directory contained the Raft log up to " + entry(known.reached) + " but now ends at "
                    + entry(reached);
        }
        if (reached.term() < known.reached.term()) {
            return "this directory was in Raft term " + known.reached.term() + " but is now in term " + reached.term();
        }
        return "";
    }

    private static String entry(VoterPosition position) {
        return position.lastIndex() < 0
                ? "no entry"
                : "index " + position.lastIndex() + " of term " + position.lastTerm();
    }
}
