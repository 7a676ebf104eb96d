package io.muster.task;

import io.muster.logging.SafeLogger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wraps a task that a scheduler repeats, or whose result nobody checks. If such a task throws, the scheduler never runs
 * it again and reports nothing, so a periodic check or timer would silently stop for good. This wrapper logs the
 * exception and keeps the task running. It logs the first failure with its stack trace, and then the 2nd, 4th, 8th and
 * so on, so that a task that always fails does not fill the log. Thread-safe.
 */
public final class Surviving implements Runnable {
    private static final SafeLogger LOG = SafeLogger.of(Surviving.class);

    private final String name;
    private final Runnable task;
    private final AtomicLong failures = new AtomicLong();

    private Surviving(String name, Runnable task) {
        this.name = name;
        this.task = task;
    }

    /**
     * Wraps {@code task} so that it never throws.
     *
     * @param name what the task does, for the log: "the check for slow calls"
     */
    public static Runnable failures(String name, Runnable task) {
        return new Surviving(name, task);
    }

    @Override
    public void run() {
        try {
            task.run();
        } catch (Throwable e) { // an Error would also end a scheduled task
            report(e);
        }
    }

    private void report(Throwable failure) {
        long count = failures.incrementAndGet();
        try {
            if (count == 1) {
                LOG.error("Background task failed, will retry: {}", name, failure);
            } else if (Long.bitCount(count) == 1) {
                LOG.error("Background task failed {} times, will retry: {}: {}", count, name, failure.toString());
            }
        } catch (Throwable e) {
            // A failing logger must not end the task either, and there is no other place to report it.
        }
    }
}
