package io.muster.controller.rpc;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.task.Threads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Where answers are made that take long: one at a time, because each holds an image and much else, on a thread of its own that ends when
 * nobody asks. A few wait; more are refused. Thread-safe.
 */
public final class SerialExecutor {
    private static final int MAX_WAITING = 8;
    private static final long IDLE_S = 5;

    private final String what;
    private final ThreadPoolExecutor thread;

    /** @param what what waits here, in the plural */
    public SerialExecutor(String threadName, String what) {
        this.what = what;
        thread = new ThreadPoolExecutor(
                1, 1, IDLE_S, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), Threads.daemons(threadName));
        thread.allowCoreThreadTimeOut(true);
    }

    /** @throws MusterException OVERLOADED if too many wait */
    public void enqueue(Runnable answer) {
        try {
            thread.execute(answer);
        } catch (RejectedExecutionException full) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    MAX_WAITING + " " + what
                            + " wait already, and they are answered one at a time; ask again in a moment.",
                    full);
        }
    }

    /** True if others wait for their turn. */
    public boolean hasMore() {
        return !thread.getQueue().isEmpty();
    }
}
