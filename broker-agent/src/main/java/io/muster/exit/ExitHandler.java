package io.muster.exit;

import java.util.function.Consumer;

/**
 * Called when a node has failed and cannot continue: at most once per node, on a dedicated thread.
 *
 * <p>By then nothing runs under any ownership of this node, and its connections are closed. Only a handler that {@link #endsProcess} is called
 * earlier, immediately on failure: process exit has the same effect. An exception from the handler is logged. Threads that wait for the node to
 * stop also wait for the handler, for ten seconds at most.
 */
@FunctionalInterface
public interface ExitHandler {
    /**
     * Exits the process, or notifies the embedding application that the node has stopped. The handler may close the node; that returns
     * immediately.
     *
     * @param exit the reason, which is already in the log, and the exit code
     */
    void exit(NodeExit exit);

    /** True if {@link #exit} terminates the process immediately and does not return. */
    default boolean endsProcess() {
        return false;
    }

    /** Halts the process immediately, without shutdown hooks: they could hang, or act on inconsistent state. */
    static ExitHandler haltProcess() {
        return haltProcess(exit -> {});
    }

    /**
     * Like {@link #haltProcess()}, with a final action.
     *
     * @param farewell called before the process halts, for half a second at most; for a message to the user
     */
    static ExitHandler haltProcess(Consumer<NodeExit> farewell) {
        return new HaltProcess(farewell);
    }
}
