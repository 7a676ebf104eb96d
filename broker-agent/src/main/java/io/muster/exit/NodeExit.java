package io.muster.exit;

/**
 * The exit status of a node.
 *
 * @param code exit code for the process: 0 if the node was stopped, {@link #FAILED} if it failed
 * @param reason a human-readable sentence
 */
@SuppressWarnings("deprecation") // keeps programs compiling that import the former name
public record NodeExit(int code, String reason) implements io.muster.node.NodeExit {
    /** Exit code of a failed node. */
    public static final int FAILED = 1;

    /** True if the node was stopped; false if it failed. */
    @Override
    public boolean isOrderly() {
        return code == 0;
    }
}
