package io.muster.metadata.log;

/**
 * A voter as Raft knows it.
 *
 * @param raftId its Raft id, which is never used again for another directory or address
 * @param nodeId its node id
 * @param endpoint address of its Raft listener, "host:port"
 */
public record VoterSeat(String raftId, int nodeId, String endpoint) {
    /** The Raft id of an initial voter is its node id. That of a voter that was added later has a suffix. */
    public static boolean isInitial(String raftId) {
        return !raftId.contains("-");
    }

    /** Whether {@code other} has the same node id and address, and another Raft id: an earlier directory of this voter. */
    public boolean succeeds(VoterSeat other) {
        return nodeId == other.nodeId && endpoint.equalsIgnoreCase(other.endpoint) && !raftId.equals(other.raftId);
    }
}
