package io.muster.task;

import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats a task on {@link SharedThreads}, one run at a time, also after a failure. The task may block. Thread-safe. */
public final class Periodic implements AutoCloseable {
    private final Runnable task;
    private final LongSupplier pauseMs;
    private @Nullable Future<?> next;
    private boolean closed;

    /**
     * @param name what the task does, for the log
     * @param pauseMs gives the pause after each run
     */
    public Periodic(String name, Runnable task, LongSupplier pauseMs) {
        this.task = Surviving.failures(name, task);
        this.pauseMs = pauseMs;
    }

    /** Starts a task with a fixed pause before each run. */
    public static Periodic every(long pauseMs, String name, Runnable task) {
        Periodic periodic = new Periodic(name, task, () -> pauseMs);
        periodic.start(pauseMs);
        return periodic;
    }

    /** Schedules the first run. Call it once. */
    public synchronized void start(long delayMs) {
        if (!closed) {
            next = SharedThreads.after(delayMs, this::run);
        }
    }

    private void run() {
        if (!isClosed()) {
            task.run();
            start(pauseMs.getAsLong());
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Starts no further run. A run in progress is not interrupted. */
    @Override
    public synchronized void close() {
        closed = true;
        if (next != null) {
            next.cancel(false);
        }
    }
}
