package io.muster.task;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs short tasks of many members on one pooled thread, so that an event that hits them all starts no thread for each. A task may block: those
 * behind it then get more threads. Tasks must not throw. Thread-safe.
 */
public final class SharedCalls implements Executor {
    private static final long STALLED_MS = 50;

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Alarm check;
    private int threads;
    private long progressNs;

    /** @param name what the tasks do, for the log */
    public SharedCalls(String name) {
        this.check = SharedThreads.alarm(name, this::addThreadIfNeeded);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
        }
        addThreadIfNeeded();
    }

    private synchronized void addThreadIfNeeded() {
        if (waiting.isEmpty()) {
            return;
        }
        check.within(STALLED_MS);
        if (threads == 0 || System.nanoTime() - progressNs >= TimeUnit.MILLISECONDS.toNanos(STALLED_MS)) {
            progressNs = System.nanoTime();
            for (int more = Math.clamp(4L * threads, 1, waiting.size()); more > 0; more--) {
                threads++;
                var unused = SharedThreads.after(0, this::work);
            }
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            task.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        progressNs = System.nanoTime();
        Runnable task = waiting.poll();
        threads -= task == null ? 1 : 0;
        return task;
    }
}
