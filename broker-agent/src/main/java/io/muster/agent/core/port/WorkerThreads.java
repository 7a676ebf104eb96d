package io.muster.agent.core.port;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Future;

/** The threads and the clock of the workers of keys. A simulation replaces them. Thread-safe. */
public interface WorkerThreads {
    /** Runs the task after the delay, on a thread that no other task waits for. */
    Future<?> start(Duration delay, Runnable task);

    Instant now();
}
