package io.muster.controller.rpc;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.task.Threads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs slow requests one at a time, because each retains an image and much other memory. The queue is bounded, and the thread exits when
 * idle. Thread-safe.
 */
public final class SerialExecutor {
    private static final int QUEUE_CAPACITY = 8;
    private static final long KEEP_ALIVE_SECONDS = 5;

    private final String taskLabel;
    private final ThreadPoolExecutor executor;

    /** @param taskLabel a plural noun for the tasks, used in errors */
    public SerialExecutor(String threadName, String taskLabel) {
        this.taskLabel = taskLabel;
        executor = new ThreadPoolExecutor(
                1,
                1,
                KEEP_ALIVE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(QUEUE_CAPACITY),
                Threads.daemons(threadName));
        executor.allowCoreThreadTimeOut(true);
    }

    /** @throws MusterException OVERLOADED if the queue is full */
    public void enqueue(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException full) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    QUEUE_CAPACITY + " " + taskLabel + " are already queued and run one at a time; retry shortly.",
                    full);
        }
    }

    /** True if tasks are queued. */
    public boolean hasMore() {
        return !executor.getQueue().isEmpty();
    }
}
