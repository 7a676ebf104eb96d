package io.muster;

import io.muster.task.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one key under one ownership, until it is stopped. A run is one step, or the life of a long-lived worker. Thread-safe; it calls
 * neither the application nor {@link LedKeys} under its lock.
 */
final class KeyWorker {
    private static final ExponentialBackoff BACKOFF_MS = new ExponentialBackoff(1_000, 60_000);

    /** After a refusal, and after a long-lived worker has returned. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private static final Duration PREDECESSOR_CHECK = Duration.ofMillis(100);

    /** A long-lived worker has recovered when it has lived this long. */
    private static final Duration STEADY = Duration.ofMinutes(1);

    private final String key;
    private final LedKeys owner;
    private final Workloads.KeyJob job;
    private final @Nullable Duration pause;
    private final Map<String, KeyWorker> running;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Only the attempt with this number may begin, because a timer cannot always be cancelled. */
    private long attempts;

    private @Nullable Future<?> timer;
    private @Nullable Thread thread;
    private int steps;
    private int failures;
    private boolean isInterrupted;
    private volatile boolean isStopped;

    /** @param running shared by all workers of the process; a run needs the entry of its key */
    KeyWorker(
            String key, LedKeys owner, Workloads.KeyJob job, @Nullable Duration pause, Map<String, KeyWorker> running) {
        this.key = key;
        this.owner = owner;
        this.job = job;
        this.pause = pause;
        this.running = running;
    }

    String key() {
        return key;
    }

    LedKeys owner() {
        return owner;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Does nothing during a run. */
    synchronized void runNow() {
        if (thread == null) {
            schedule(Duration.ZERO);
        }
    }

    private void schedule(Duration delay) {
        long number = ++attempts;
        if (timer != null) {
            timer.cancel(false);
        }
        timer = isStopped ? null : owner.threads().start(delay, () -> attempt(number));
    }

    private void attempt(long number) {
        synchronized (this) {
            if (isStopped || number != attempts) {
                return;
            }
            if (running.putIfAbsent(key, this) != null) {
                schedule(PREDECESSOR_CHECK);
                return;
            }
            thread = Thread.currentThread();
        }
        Duration delay = RETRY;
        try {
            delay = owner.admitsRun() ? run(number) : RETRY;
        } finally {
            end(delay);
        }
    }

    /** Returns the time until the next run. */
    private Duration run(long number) {
        KeyOwnership ownership = new KeyOwnership(this);
        Instant start = owner.threads().now();
        try {
            if (pause == null) {
                recoverIfSteady(number, start);
                job.run(key, ownership);
            } else {
                ownership.guard(() -> {
                    job.run(key, ownership);
                    return true;
                });
            }
        } catch (Throwable e) {
            return ownership.wasCutShort() ? RETRY : failed(start, e);
        }
        if (ownership.wasCutShort()) {
            return RETRY;
        }
        succeeded(start);
        return pause == null ? RETRY : pause;
    }

    private synchronized void recoverIfSteady(long number, Instant start) {
        if (failures > 0) {
            timer = owner.threads().start(STEADY, () -> {
                if (isRunning(number)) {
                    succeeded(start);
                }
            });
        }
    }

    private synchronized boolean isRunning(long number) {
        return number == attempts;
    }

    private void succeeded(Instant start) {
        boolean hadFailed;
        synchronized (this) {
            hadFailed = failures > 0;
            failures = 0;
        }
        owner.succeeded(this, start, hadFailed);
    }

    private Duration failed(Instant start, Throwable thrown) {
        int inARow;
        synchronized (this) {
            inARow = ++failures;
        }
        Duration backoff = Duration.ofMillis(BACKOFF_MS.delay(inARow));
        Duration delay = pause != null && pause.compareTo(backoff) > 0 ? pause : backoff;
        owner.failed(this, start, thrown, inARow, delay);
        return delay;
    }

    private synchronized void end(Duration delay) {
        thread = null;
        var _ = Thread.interrupted(); // a simulation uses the thread again
        running.remove(key);
        schedule(delay);
        if (isStopped) {
            ended.countDown();
        }
    }

    // ---- the end

    /** Interrupts a run as soon as it is outside its guarded steps, or else after {@code grace}. */
    synchronized void stop(Duration grace) {
        isStopped = true;
        schedule(Duration.ZERO);
        if (thread == null) {
            ended.countDown();
        } else {
            interruptAfter(steps > 0 ? grace : Duration.ZERO);
        }
    }

    synchronized void stepBegan() {
        steps++;
    }

    synchronized void stepEnded() {
        if (--steps == 0 && isStopped && pause == null) {
            interruptAfter(Duration.ZERO);
        }
    }

    /** On a thread of its own, because an interrupt closes the worker's channel, and waits for its I/O. */
    private void interruptAfter(Duration delay) {
        var _ = owner.threads().start(delay, this::interrupt);
    }

    private synchronized void interrupt() {
        if (thread != null && !isInterrupted) {
            isInterrupted = true;
            thread.interrupt();
        }
    }

    /** For a worker that was stopped. */
    void awaitEnd() throws InterruptedException {
        ended.await();
    }
}
