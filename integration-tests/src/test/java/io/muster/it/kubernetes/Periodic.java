package io.muster.it.kubernetes;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The background tasks of the lab. An exception in one fails the scene. Thread-safe. */
final class Periodic {
    /** Enough for every pod to block in two probes and a stop. */
    private static final ScheduledExecutorService THREADS = Executors.newScheduledThreadPool(40);

    private Periodic() {}

    static Future<?> every(Duration pause, Runnable task) {
        Runnable checked = () -> {
            try {
                task.run();
            } catch (RuntimeException | AssertionError e) {
                Lab.fail(e);
            }
        };
        return THREADS.scheduleWithFixedDelay(checked, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }
}
