package io.muster.node.http;

import io.muster.task.Threads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the checks of one route on a dedicated thread. Concurrent requests share the result. So any number of clients
 * causes one round of checks at a time, and a check that hangs affects its own route only. Thread-safe.
 */
final class HealthHandler implements AutoCloseable {
    private final List<HealthCheck> checks;
    private final long timeoutNs;
    private final ExecutorService executor;
    private @Nullable Round inProgress;

    /** The result of one check; {@code problem} is empty if it passed. */
    record Answer(String check, Optional<String> problem, boolean isWarning) {}

    private record Round(CompletableFuture<List<Answer>> results, long startNs) {}

    /** @param timeoutMs the time after which a check counts as failed */
    HealthHandler(String name, List<HealthCheck> checks, long timeoutMs) {
        this.checks = List.copyOf(checks);
        this.timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        this.executor = Executors.newSingleThreadExecutor(Threads.daemons("muster-" + name));
    }

    List<HealthCheck> checks() {
        return checks;
    }

    /** Completes with the results, in the order of the checks; empty if the running checks have timed out. Never blocks. */
    synchronized Optional<CompletableFuture<List<Answer>>> ask(long nowNs) {
        Round round = inProgress;
        if (round != null && !round.results().isDone()) {
            return nowNs - round.startNs() < timeoutNs ? Optional.of(round.results()) : Optional.empty();
        }
        Round next = new Round(new CompletableFuture<>(), nowNs);
        inProgress = next;
        executor.execute(() -> {
            try {
                next.results()
                        .complete(checks.stream()
                                .map(check -> new Answer(check.name(), check.ask(), check.isWarning()))
                                .toList());
            } catch (Throwable e) {
                next.results().completeExceptionally(e);
            }
        });
        return Optional.of(next.results());
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
