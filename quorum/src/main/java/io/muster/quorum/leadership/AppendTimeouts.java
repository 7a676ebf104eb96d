package io.muster.quorum.leadership;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * The timeouts of a leader's append requests. Ratis's own executor has eight threads, and wakes one of them for every request. These
 * timeouts all have the same length, so a queue keeps them in order. Thread-safe, but only one thread may call {@link #runDue}.
 */
final class AppendTimeouts implements TimeoutExecutor {
    private final Queue<Timeout> waiting = new ConcurrentLinkedQueue<>();
    private final LongSupplier nanoClock;

    private record Timeout(long dueNs, Runnable task) {}

    AppendTimeouts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    @Override
    public int getTaskCount() {
        return waiting.size();
    }

    @Override
    public <T extends Throwable> void onTimeout(TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> onError) {
        long dueNs = nanoClock.getAsLong() + timeout.getUnit().toNanos(timeout.getDuration());
        waiting.add(new Timeout(dueNs, () -> {
            try {
                task.run();
            } catch (Throwable e) {
                onError.accept(JavaUtils.cast(e));
            }
        }));
    }

    /** Runs the tasks whose time has come. */
    void runDue() {
        long nowNs = nanoClock.getAsLong();
        for (Timeout next = waiting.peek(); next != null && nowNs - next.dueNs() >= 0; next = waiting.peek()) {
            waiting.remove().task().run();
        }
    }
}
