package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.part;
import static io.muster.quorum.wire.RatisReflection.read;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.RaftServer;

/**
 * Wakes Ratis's log worker when it has been told to stop. Ratis 3.3.0 waits for the worker, which notices that only after it has polled its
 * empty queue for a second. Thread-safe.
 */
final class LogWorkerStop {
    private final Object worker;
    private final Field running;
    private final ExecutorService thread;
    private final ReentrantLock queueLock;
    private final Condition notEmpty;

    /** @param division a started one */
    LogWorkerStop(RaftServer.Division division) {
        this.worker = part(division.getRaftLog(), "fileLogWorker");
        this.running = field(worker.getClass(), "running");
        this.thread = (ExecutorService) part(worker, "workerThreadExecutor");
        Object queue = part(worker, "queue");
        this.queueLock = (ReentrantLock) part(queue, "lock");
        this.notEmpty = (Condition) part(queue, "notEmpty");
    }

    /** Interrupts the worker only while it waits for a task, because an interrupt would close a file that it is writing. */
    void wakeIfStopping() {
        queueLock.lock();
        try {
            if (Boolean.FALSE.equals(read(running, worker)) && queueLock.hasWaiters(notEmpty)) {
                thread.shutdownNow();
            }
        } finally {
            queueLock.unlock();
        }
    }
}
