package io.muster;

import io.muster.agent.core.port.WorkerThreads;
import io.muster.task.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** A virtual thread for each task. The timer is not the agent's, because many keys keep it busy. Thread-safe. */
final class VirtualWorkerThreads implements WorkerThreads {
    /** Its thread has the context class loader of the application, and passes it on. */
    private final ScheduledExecutorService timer = Threads.timer(Threads.daemons("muster-keys"));

    private final ThreadFactory threads = Thread.ofVirtual().name("muster-key").factory();

    @Override
    public Future<?> start(Duration delay, Runnable task) {
        return timer.schedule(
                () -> threads.newThread(task).start(), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
    }

    @Override
    public Instant now() {
        return Instant.now();
    }
}
