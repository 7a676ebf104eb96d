package io.muster.routes;

/**
 * One replica of a partition.
 *
 * @param member its broker, with the addresses of the application there
 * @param isReady true if it is in the ready set. A ready replica of a replicated resource has every acknowledged write
 */
public record Replica(Member member, boolean isReady) {
    /** The node id of its broker. */
    public int nodeId() {
        return member.nodeId();
    }
}
