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
 * Runs the checks of one route on a thread of its own. Requests that arrive meanwhile share the result. So any number of clients
 * causes one round of checks at a time, and a check that hangs affects its own route only. Thread-safe.
 */
final class HealthHandler implements AutoCloseable {
    private final List<HealthCheck> checks;
    private final long patienceNs;
    private final ExecutorService thread;
    private @Nullable Round underWay;

    /** The result of one check; {@code problem} is empty if it passed. */
    record Answer(String check, Optional<String> problem, boolean isWarning) {}

    private record Round(CompletableFuture<List<Answer>> answers, long sinceNs) {}

    /** @param patienceMs after this time a check counts as failed */
    HealthHandler(String name, List<HealthCheck> checks, long patienceMs) {
        this.checks = List.copyOf(checks);
        this.patienceNs = TimeUnit.MILLISECONDS.toNanos(patienceMs);
        this.thread = Executors.newSingleThreadExecutor(Threads.daemons("muster-" + name));
    }

    List<HealthCheck> checks() {
        return checks;
    }

    /** Completes with the results, in the order of the checks; empty if the running checks are already late. Never blocks. */
    synchronized Optional<CompletableFuture<List<Answer>>> ask(long nowNs) {
        Round round = underWay;
        if (round != null && !round.answers().isDone()) {
            return nowNs - round.sinceNs() < patienceNs ? Optional.of(round.answers()) : Optional.empty();
        }
        Round next = new Round(new CompletableFuture<>(), nowNs);
        underWay = next;
        thread.execute(() -> {
            try {
                next.answers()
                        .complete(checks.stream()
                                .map(check -> new Answer(check.name(), check.ask(), check.isWarning()))
                                .toList());
            } catch (Throwable e) {
                next.answers().completeExceptionally(e);
            }
        });
        return Optional.of(next.answers());
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
