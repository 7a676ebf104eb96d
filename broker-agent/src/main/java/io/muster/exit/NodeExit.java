package io.muster.exit;

/**
 * How a node ended.
 *
 * @param code exit code for the process: 0 if the node was stopped, {@link #FAILED} if it failed
 * @param reason one sentence for people
 */
@SuppressWarnings("deprecation") // keeps programs compiling that import the former name
public record NodeExit(int code, String reason) implements io.muster.node.NodeExit {
    /** Exit code of a node that could not go on. */
    public static final int FAILED = 1;

    /** True if the node was stopped; false if it failed. */
    @Override
    public boolean isOrderly() {
        return code == 0;
    }
}
