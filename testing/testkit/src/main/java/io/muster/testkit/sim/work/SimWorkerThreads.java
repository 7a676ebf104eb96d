package io.muster.testkit.sim.work;

import io.muster.agent.core.port.WorkerThreads;
import io.muster.testkit.sim.world.SimProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The workers of keys in virtual time. */
record SimWorkerThreads(ScheduledExecutorService scheduler, SimProcess process) implements WorkerThreads {
    @Override
    public Future<?> start(Duration delay, Runnable task) {
        return scheduler.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public Instant now() {
        return Instant.EPOCH.plusNanos(process.nowNs());
    }
}
