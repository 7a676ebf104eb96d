package io.muster.task;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that all members and clients of this JVM share. A thread ends when it is idle. Thread-safe. */
public final class SharedThreads {
    private static final ClassLoader LOADER = SharedThreads.class.getClassLoader();

    /** The processors that a pool of Muster may keep busy. A larger machine belongs to the application. */
    public static final int PROCESSORS = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 8);

    /** The pause before a task is started again after the system has refused a thread. */
    private static final long RETRY_MS = 100;

    private static final ScheduledThreadPoolExecutor TIMER =
            Threads.timer(task -> shared(Threads.daemon("muster-timer", task)));

    /** For tasks that block. */
    public static final Executor BLOCKING = Threads.elastic(task -> shared(Threads.daemon("muster-task", task)));

    /**
     * For computation, with one thread for each of {@link #PROCESSORS}. Tasks start in order of arrival. A task that waits must use {@link
     * ForkJoinPool#managedBlock}.
     */
    public static final Executor COMPUTE = inOrderOfArrival(new ForkJoinPool(
            PROCESSORS, SharedThreads::worker, null, true, 0, Short.MAX_VALUE, PROCESSORS, null, 1, TimeUnit.SECONDS));

    private SharedThreads() {}

    /** By itself the pool prefers tasks that its own threads have submitted, which can starve all others. */
    private static Executor inOrderOfArrival(ForkJoinPool pool) {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        return task -> {
            tasks.add(task);
            pool.execute(() -> {
                for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
                    next.run();
                }
            });
        };
    }

    private static ForkJoinWorkerThread worker(ForkJoinPool pool) {
        ForkJoinWorkerThread thread = shared(ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool));
        thread.setName("muster-compute");
        return thread;
    }

    /** Prepares a thread that members share: it must not keep the class loader of the application that happened to start it. */
    public static <T extends Thread> T shared(T thread) {
        thread.setContextClassLoader(LOADER);
        return thread;
    }

    /** Repeats a task on the timer's own thread, which also keeps sessions alive. The task must neither block nor throw. */
    public static Future<?> tickEvery(long periodMs, Runnable quick) {
        return TIMER.scheduleWithFixedDelay(quick, periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** An alarm on the timer's own thread. The task must not block. */
    public static Alarm alarm(String name, Runnable quick) {
        return new Alarm(TIMER, name, quick);
    }

    /** An alarm whose task may block. Two of its runs may overlap. */
    public static Alarm blockingAlarm(String name, Runnable task) {
        return alarm(name, () -> start(Surviving.failures(name, task)));
    }

    /** Runs a task once after a delay. The task may block. Cancelling has no effect once the task is due. */
    public static Future<?> after(long delayMs, Runnable task) {
        return TIMER.schedule(() -> start(task), delayMs, TimeUnit.MILLISECONDS);
    }

    private static void start(Runnable task) {
        try {
            BLOCKING.execute(task);
        } catch (OutOfMemoryError e) {
            var unused = after(RETRY_MS, task);
        }
    }
}
