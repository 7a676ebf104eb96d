package io.muster.agent.work;

import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Checks the application's health on a thread of its own, and treats a check that hangs as unhealthy. Thread-safe. */
public final class HealthProbe implements AutoCloseable {
    /** A check that has not answered for this long counts as unhealthy; nanoseconds. */
    private static final long PATIENCE_NS = 5_000_000_000L;

    private final Application application;
    private final LongSupplier clock;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private volatile String answer = "";
    private volatile boolean asking;
    private volatile long askedNs;

    /** @param clock monotonic nanoseconds */
    public HealthProbe(Application application, LongSupplier clock) {
        this.application = application;
        this.clock = clock;
        this.thread = new ScheduledThreadPoolExecutor(
                1, Threads.daemons("muster-health"), new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Starts checking, with this pause between two checks, unless it has started or the application has no check yet. */
    public void start(long pauseMs, Runnable onChange) {
        if (hasStarted.get() || !application.hasHealthCheck() || hasStarted.getAndSet(true)) {
            return;
        }
        Runnable check = () -> {
            String before = answer;
            ask();
            if (!answer.equals(before)) {
                onChange.run();
            }
        };
        var unused = thread.scheduleWithFixedDelay(
                Surviving.failures("the application's health check", check), 0, pauseMs, TimeUnit.MILLISECONDS);
    }

    void ask() {
        askedNs = clock.getAsLong();
        asking = true;
        try {
            answer = application.unhealthyReason();
        } finally {
            asking = false;
        }
    }

    /** Empty when healthy, otherwise one sentence about what is wrong. */
    public String unhealthyReason() {
        if (asking && clock.getAsLong() - askedNs > PATIENCE_NS) {
            return "the application's health check timed out";
        }
        return answer;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
