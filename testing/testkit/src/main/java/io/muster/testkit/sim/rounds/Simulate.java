package io.muster.testkit.sim.rounds;

import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Many runs, each with its own seed, several in parallel. Each run has one thread and shares nothing with the others,
 * so the outcome of a seed does not depend on the number of parallel runs.
 *
 * @param firstSeed the first seed; the others follow it, one by one
 * @param seeds number of seeds
 * @param each simulated time of each
 * @param threads number of parallel runs
 * @param runs creates the run of each seed
 */
public record Simulate(long firstSeed, long seeds, Duration each, int threads, Runs runs) {
    /** Creates runs, on several threads. */
    public interface Runs {
        Rounds create(long seed, @Nullable Consumer<String> trace);
    }

    /** Receives the progress, from several threads. */
    public interface Progress {
        Progress NONE = summary -> {};

        /** A run has ended; {@code soFar} summarizes all runs that have ended. */
        void ended(SimulationSummary soFar);
    }

    /**
     * Runs all seeds.
     *
     * @param begin checked before each run; false starts no more runs but lets the current ones finish
     * @param goOn checked often; false ends the current runs early, and their results still count
     * @param trace receives a description of everything that happens; may be null
     */
    public SimulationSummary run(
            BooleanSupplier begin, BooleanSupplier goOn, Progress progress, @Nullable Consumer<String> trace) {
        SimulationSummary.Adder adder = new SimulationSummary.Adder();
        AtomicLong next = new AtomicLong();
        ExecutorService workers = Executors.newFixedThreadPool(threads, Threads.daemons("muster-simulation"));
        try {
            List<Future<?>> ends = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                ends.add(workers.submit(() -> {
                    for (long n = next.getAndIncrement();
                            n < seeds && begin.getAsBoolean() && goOn.getAsBoolean();
                            n = next.getAndIncrement()) {
                        long seed = firstSeed + n;
                        SafeLogger.quietly(() -> one(seed, goOn, trace, adder));
                        progress.ended(adder.summary());
                    }
                }));
            }
            for (Future<?> end : ends) {
                end.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("The simulator itself failed: " + e.getCause(), e.getCause());
        } finally {
            workers.shutdownNow();
        }
        return adder.summary();
    }

    private void one(long seed, BooleanSupplier goOn, @Nullable Consumer<String> trace, SimulationSummary.Adder adder) {
        try {
            SimulationResult result = runs.create(seed, trace).run(each, goOn);
            adder.add(result, result.simulatedNs() >= each.toNanos());
        } catch (SimulationFailed failed) {
            adder.add(failed);
        }
    }
}
