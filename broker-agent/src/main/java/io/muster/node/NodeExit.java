package io.muster.node;

/**
 * The former name of {@link io.muster.exit.NodeExit}. It is a supertype of that record, so the result of {@code
 * Muster.awaitExit()} can be assigned to either.
 *
 * @deprecated import {@link io.muster.exit.NodeExit}
 */
@Deprecated
public interface NodeExit {
    /** Exit code of a node that failed. */
    int FAILED = io.muster.exit.NodeExit.FAILED;

    /** Exit code for the process: 0 if the node was stopped. */
    int code();

    /** Why the node ended, in one sentence. */
    String reason();

    /** True if the node was stopped; false if it failed. */
    boolean isOrderly();
}
