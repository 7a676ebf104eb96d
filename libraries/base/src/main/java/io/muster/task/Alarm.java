package io.muster.task;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a task by the earliest deadline that anyone has set, and then waits for the next one. Thread-safe; never blocks. */
public final class Alarm implements AutoCloseable {
    private final ScheduledExecutorService executor;
    private final Runnable task;
    private @Nullable Future<?> next;
    private long dueNs;
    private boolean closed;

    /**
     * Creates an alarm without a deadline.
     *
     * @param executor has one thread
     * @param name what the task does, for the log
     */
    public Alarm(ScheduledExecutorService executor, String name, Runnable task) {
        this.executor = executor;
        this.task = Surviving.failures(name, task);
    }

    /** Makes the task start after this call, and no later than {@code delayMs} after it. */
    public synchronized void within(long delayMs) {
        long wantedNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        if (closed || (next != null && dueNs - wantedNs <= 0)) {
            return;
        }
        try {
            Future<?> later = next;
            next = executor.schedule(() -> ring(wantedNs), delayMs, TimeUnit.MILLISECONDS);
            dueNs = wantedNs;
            if (later != null) {
                later.cancel(false);
            }
        } catch (RejectedExecutionException shutDown) {
            closed = true;
        }
    }

    private void ring(long deadlineNs) {
        synchronized (this) {
            if (closed || deadlineNs != dueNs) {
                return;
            }
            next = null;
        }
        task.run();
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
