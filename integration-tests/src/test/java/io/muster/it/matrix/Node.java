package io.muster.it.matrix;

import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** One start of a member, with the threads of its applications. */
final class Node {
    final int id;
    private final CompletableFuture<Muster> member = new CompletableFuture<>();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();
    private final Consumer<String> onFailure;
    final ExecutorService threads = own(Executors.newCachedThreadPool());

    /** Set when its stop begins. Its clients go elsewhere from then on. */
    volatile boolean isStopping;

    interface Step {
        void run() throws Exception;
    }

    Node(int id, Consumer<String> onFailure) {
        this.id = id;
        this.onFailure = onFailure;
    }

    void joined(Muster muster) {
        member.complete(muster);
    }

    /** Waits if a callback comes before the join has returned. */
    Muster muster() {
        return member.join();
    }

    boolean isReady() {
        return muster().health().isReady();
    }

    /** As {@code /rolloutz}, or as {@code /readyz} on a release without the gate. */
    boolean passesProbe() {
        return isReady() && (!Api.HAS_GATE || muster().rolloutProblem().isEmpty());
    }

    <T extends ExecutorService> T own(T pool) {
        pools.add(pool);
        return pool;
    }

    /** Repeats a step on a thread of its own, until its ownership or the node ends. */
    Future<?> repeat(long delayMs, long pauseMs, Step step) {
        return once(() -> {
            for (work(delayMs); ; work(pauseMs)) {
                step.run();
            }
        });
    }

    /** Runs a step on a thread of its own. The end of its ownership or of the node is no failure. */
    Future<?> once(Step step) {
        return threads.submit(() -> {
            try {
                step.run();
            } catch (Exception e) {
                if (!(e instanceof NotOwnerException
                        || e.getCause() instanceof NotOwnerException
                        || threads.isShutdown())) {
                    onFailure.accept("a thread of node " + id + " failed: " + e);
                }
            }
        });
    }

    /** Stands for the application's I/O. */
    static void work(long ms) throws InterruptedException {
        Thread.sleep(ms);
    }

    /** As at the exit of its process. */
    void endThreads() {
        pools.forEach(ExecutorService::shutdownNow);
    }
}
