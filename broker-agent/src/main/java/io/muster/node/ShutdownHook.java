package io.muster.node;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/** Closes a node when the JVM is told to end (SIGTERM, SIGINT, SIGHUP, {@link System#exit}). Thread-safe. */
final class ShutdownHook implements AutoCloseable {
    private final Thread hook;

    private ShutdownHook(Thread hook) {
        this.hook = hook;
    }

    /**
     * @param onExit runs on the thread that ends the JVM, which starts the hooks. That may be a virtual one, which no hook could find.
     * @throws MusterException FAILED_PRECONDITION if the JVM is already shutting down
     */
    static ShutdownHook install(int nodeId, Runnable onExit, Runnable close) {
        Thread hook = new Thread(close, "muster-shutdown-" + nodeId) {
            @Override
            public void start() {
                onExit.run();
                super.start();
            }
        };
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Node " + nodeId + " cannot start: this process is shutting down.",
                    e);
        }
        return new ShutdownHook(hook);
    }

    /** Removes the hook, unless the JVM is already shutting down. */
    @Override
    public void close() {
        try {
            var unused = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the JVM is shutting down: the hook is running, or has run
        }
    }
}
