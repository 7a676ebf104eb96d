package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Sends 20 orders a second to the Service {@code shop}, whether or not earlier ones have returned. */
final class Customers {
    private static final AtomicLong IDS = new AtomicLong();
    private static final Executor THREADS = Executors.newCachedThreadPool();

    private final Endpoints endpoints;
    private final List<CompletableFuture<Optional<String>>> failures = new CopyOnWriteArrayList<>();
    private final Future<?> clock;

    Customers(Endpoints endpoints) {
        this.endpoints = endpoints;
        clock = Periodic.every(
                Duration.ofMillis(50), () -> failures.add(CompletableFuture.supplyAsync(this::order, THREADS)));
    }

    /** Returns the failure, if any. */
    private Optional<String> order() {
        List<String> targets = endpoints.targets("shop");
        if (targets.isEmpty()) {
            return Optional.of(Instant.now() + " the Service has no ready pod");
        }
        long id = IDS.incrementAndGet();
        String target = targets.get((int) (id % targets.size()));
        Reply reply = Reply.to("PUT", target, 8080, "/customers/c" + id + "/orders/" + id, Duration.ofSeconds(15));
        return reply.isSuccess() ? Optional.empty() : Optional.of(Instant.now() + " " + target + ": " + reply.text());
    }

    void stopAndCheck() {
        clock.cancel(false);
        List<String> failed =
                failures.stream().flatMap(failure -> failure.join().stream()).toList();
        Cluster.log(failed.size() + " of " + failures.size() + " requests failed");
        assertThat(failures).as("requests").isNotEmpty();
        assertThat(failed).as("failed requests").isEmpty();
    }
}
