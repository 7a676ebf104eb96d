package io.muster.quorum.files;

/**
 * Tells an operator how to recover a voter that must not take part. All messages use this text, so that they agree.
 * Stateless.
 */
public final class WayBack {
    private WayBack() {}

    /** For a voter whose Raft log is of no use any more. */
    public static String toTheQuorum(int nodeId) {
        return "To continue as a broker, set process.roles=broker. To make it a voter, " + anew(nodeId) + ".";
    }

    /** @param nodeId the voter that is refused */
    public static String of(int nodeId) {
        return "Restore the directory of voter " + nodeId
                + " to its state when the node last stopped (an older copy is also refused). If that state is lost, "
                + anew(nodeId)
                + ". The other voters keep working while they form a majority. See docs/voter-refused.md.";
    }

    private static String anew(int nodeId) {
        return "format an empty log.dir with 'muster storage format', remove controller.quorum.voters from its config, start"
                + " it, and run 'muster quorum add-voter " + nodeId + "'";
    }
}
