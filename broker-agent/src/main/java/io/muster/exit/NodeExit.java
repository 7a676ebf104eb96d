package io.muster.exit;

/**
 * The exit status of a node.
 *
 * @param code exit code for the process: 0 if the node was stopped, {@link #FAILED} if it failed
 * @param reason a human-readable sentence
 */
public record NodeExit(int code, String reason) {
    /** Exit code of a failed node. */
    public static final int FAILED = 1;

    /** True if the node was stopped; false if it failed. */
    public boolean isOrderly() {
        return code == 0;
    }
}
