package io.muster.task;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Makes and starts threads. Stateless. */
public final class Threads {
    /** Seconds after which an idle thread of a pool ends. */
    public static final long IDLE_S = 5;

    private Threads() {}

    /** A pool that has a thread for each running task, and none when it is idle. */
    public static ExecutorService elastic(ThreadFactory threads) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_S, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
    }

    /** Runs tasks in order, on a thread that exists only while it is needed; {@code afterShutdown} gets the tasks that come too late. */
    public static ExecutorService serial(String name, RejectedExecutionHandler afterShutdown) {
        return new ThreadPoolExecutor(
                0, 1, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name), afterShutdown);
    }

    /** Runs delayed tasks on a thread that exists only while one is scheduled. */
    public static ScheduledThreadPoolExecutor timer(ThreadFactory thread) {
        var timer = new ScheduledThreadPoolExecutor(1, thread);
        timer.setKeepAliveTime(IDLE_S, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    /** A thread that does not keep the process alive; not started yet. */
    public static Thread daemon(String name, Runnable task) {
        return Thread.ofPlatform().name(name).daemon().unstarted(task);
    }

    /** Makes daemon threads that all have this name. */
    public static ThreadFactory daemons(String name) {
        return withCallersLoader(task -> daemon(name, task));
    }

    /** Makes daemon threads with this name and a number that rises from 1. */
    public static ThreadFactory numberedDaemons(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return withCallersLoader(task -> daemon(prefix + count.incrementAndGet(), task));
    }

    /** A pool may start a thread from a shared one, whose context class loader is not the application's. */
    private static ThreadFactory withCallersLoader(ThreadFactory threads) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = threads.newThread(task);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    /** Runs {@code task} on a new thread. If the system allows no more threads, runs it on this one. */
    public static void startOrRun(String name, boolean daemon, Runnable task) {
        try {
            Thread.ofPlatform().name(name).daemon(daemon).start(task);
        } catch (OutOfMemoryError e) {
            task.run();
        }
    }
}
