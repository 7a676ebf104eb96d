package io.muster.quorum.files;

/**
 * Tells an operator how to recover a voter that must not take part. All messages use this text, so that they agree.
 * Stateless.
 */
public final class WayBack {
    /** For a voter that was removed. */
    public static final String AS_BROKER =
            "To continue as a broker, remove it from controller.quorum.voters, and start it with process.roles=broker.";

    private static final String ANEW =
            "check that a majority of the voters is running without this one, move log.dir aside, and start the node (after"
                    + " 'muster storage format', unless cluster.name is set)";

    private WayBack() {}

    /** For a voter whose Raft log is of no use any more. */
    public static String toTheQuorum(int nodeId) {
        return AS_BROKER + " To make it a voter, " + ANEW + ", and run 'muster quorum add-voter " + nodeId + "'.";
    }

    /** @param nodeId the voter that is refused */
    public static String of(int nodeId) {
        return "Restore the directory of voter " + nodeId
                + " to its state when the node last stopped (an older copy is also refused). If that state is lost, "
                + ANEW
                + "; it then rejoins by itself. Without such a majority, keep every directory and see docs/lost-majority.md. See also"
                + " docs/voter-refused.md.";
    }
}
