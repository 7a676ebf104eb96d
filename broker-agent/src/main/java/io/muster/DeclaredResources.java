package io.muster;

import io.muster.client.ResourceSpec;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.task.ExponentialBackoff;
import io.muster.task.SharedThreads;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * Creates the resources of {@link Muster.Builder#resource} in the background, until they exist or are invalid. One attempt covers all
 * declarations that are due. Thread-safe.
 */
final class DeclaredResources implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(DeclaredResources.class);

    private static final ExponentialBackoff WAITING_BACKOFF_MS = new ExponentialBackoff(100, 500);
    private static final ExponentialBackoff REFUSED_BACKOFF_MS = new ExponentialBackoff(100, 10_000);
    /** A controller may lack brokers for so long before that counts as a problem: they can only register once it is elected. */
    static final Duration START_TIME = Duration.ofSeconds(10);

    private final LongSupplier clockNs;

    /** By resource name, the reason why it is not as declared. */
    private final Map<String, String> missing = new ConcurrentSkipListMap<>();

    private final ExecutorService thread = Threads.serial("muster-declared", new ThreadPoolExecutor.DiscardPolicy());

    /** The declarations of the next attempt. Used only on {@link #thread}. */
    private final List<Creation> due = new ArrayList<>();

    /** Makes one attempt to create resources. */
    @FunctionalInterface
    interface Attempt {
        /** Returns the failures by name. */
        Map<String, MusterException> ensure(Map<String, ResourceSpec> specs);
    }

    private volatile Supplier<CompletionStage<?>> nextJoin = CompletableFuture::new;
    private volatile Consumer<Boolean> needsJoins = _ -> {};

    DeclaredResources(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /** A declaration is also retried when the stage completes that {@code event} has supplied before its last attempt. */
    DeclaredResources retryingAt(Supplier<CompletionStage<?>> event, Consumer<Boolean> needsJoins) {
        this.needsJoins = needsJoins;
        nextJoin = event;
        return this;
    }

    /** @param specs in the order of their declaration */
    void create(Attempt attempt, Map<String, ResourceSpec> specs) {
        List<Creation> independent = new ArrayList<>();
        Map<String, CompletableFuture<?>> earlier = new HashMap<>();
        specs.forEach((name, spec) -> {
            List<String> awaited = Stream.of(spec.colocateWith(), spec.apartFrom())
                    .filter(earlier::containsKey)
                    .toList();
            missing.put(
                    name, awaited.isEmpty() ? "waiting for the controller" : "waiting for resource " + awaited.get(0));
            Creation creation = new Creation(name, spec);
            if (awaited.isEmpty()) {
                independent.add(creation);
            } else {
                var unused = CompletableFuture.allOf(
                                awaited.stream().map(earlier::get).toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> due.add(creation));
            }
            earlier.put(name, creation.ended);
        });
        enqueue(attempt, independent);
    }

    private void enqueue(Attempt attempt, List<Creation> creations) {
        thread.execute(() -> {
            due.addAll(creations);
            while (!due.isEmpty() && !thread.isShutdown()) { // a creation makes its dependants due
                attemptDue(attempt);
            }
        });
    }

    private void attemptDue(Attempt attempt) {
        List<Creation> creations = List.copyOf(due);
        due.clear();
        Map<String, ResourceSpec> specs = new LinkedHashMap<>();
        creations.forEach(creation -> specs.put(creation.name, creation.spec));
        Map<String, RuntimeException> failures = new HashMap<>();
        CompletionStage<?> join = nextJoin.get();
        try {
            failures.putAll(attempt.ensure(specs));
        } catch (RuntimeException e) {
            specs.keySet().forEach(name -> failures.put(name, e));
        }
        Map<Long, List<Creation>> byDelayMs = new HashMap<>();
        for (Creation creation : creations) {
            RuntimeException failure = failures.get(creation.name);
            if (failure == null) {
                missing.remove(creation.name);
                creation.ended.complete(true);
            } else if (!thread.isShutdown()) {
                if (failure instanceof MusterException e && ErrorStatus.isBrokerShortage(e)) {
                    needsJoins.accept(true);
                }
                creation.failed(failure)
                        .ifPresent(delayMs -> byDelayMs
                                .computeIfAbsent(delayMs, any -> new ArrayList<>())
                                .add(creation));
            }
        }
        if (missing.isEmpty()) {
            needsJoins.accept(false);
        }
        byDelayMs.forEach((delayMs, retried) -> {
            CompletableFuture<Boolean> timer = new CompletableFuture<>();
            var unusedTask = SharedThreads.after(delayMs, () -> timer.complete(true));
            var unused = timer.runAfterEither(join, () -> enqueue(attempt, retried));
        });
    }

    /** One line for each resource that is still pending or was refused. */
    List<String> warnings() {
        return missing.entrySet().stream()
                .map(entry -> "resource " + entry.getKey() + ": " + entry.getValue())
                .toList();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** Its attempts do not overlap. */
    private final class Creation {
        private final String name;
        private final ResourceSpec spec;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private OptionalLong shortageSinceNs = OptionalLong.empty();
        private boolean hasLoggedShortage;
        private int waits;
        private int refusals;

        Creation(String name, ResourceSpec spec) {
            this.name = name;
            this.spec = spec;
        }

        /** Counts from the first call, not from the start of this node, which may have waited long for the other voters. */
        private boolean isShortageRecent() {
            long nowNs = clockNs.getAsLong();
            shortageSinceNs = OptionalLong.of(shortageSinceNs.orElse(nowNs));
            return nowNs - shortageSinceNs.getAsLong() < START_TIME.toNanos();
        }

        /** Returns the delay before the next attempt, in milliseconds; empty if there is none. */
        private OptionalLong failed(RuntimeException failure) {
            ErrorCode code = failure instanceof MusterException known ? known.code() : ErrorCode.INTERNAL;
            boolean lacksBrokers = failure instanceof MusterException known && ErrorStatus.isBrokerShortage(known);
            String why = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            if (lacksBrokers || code.isRetryable() || code == ErrorCode.ALREADY_EXISTS) {
                boolean isStarting = lacksBrokers && isShortageRecent();
                missing.put(
                        name,
                        isStarting
                                ? "still waiting for brokers to join; it requires " + spec.replicas()
                                        + (spec.replicas() == 1 ? " replica" : " replicas")
                                : "still waiting. " + why);
                // The node reports a missing quorum itself.
                boolean warns = lacksBrokers && !isStarting && !hasLoggedShortage;
                hasLoggedShortage |= warns;
                LOG.log(warns ? Level.WARN : Level.DEBUG, "Still waiting to create resource {}. {}", name, why);
                return OptionalLong.of(WAITING_BACKOFF_MS.delay(++waits));
            } else if (code == ErrorCode.INVALID_ARGUMENT || code == ErrorCode.INTERNAL) {
                LOG.error(
                        "The declared resource {} was refused, and is not retried until the next start. {}", name, why);
                missing.put(name, "refused. " + why);
                ended.complete(false);
                return OptionalLong.empty();
            } else {
                LOG.log(
                        refusals == 0 ? Level.ERROR : Level.DEBUG,
                        "The declared resource {} was refused, and is retried with backoff. {}",
                        name,
                        why);
                missing.put(name, "refused. " + why);
                return OptionalLong.of(REFUSED_BACKOFF_MS.delay(++refusals));
            }
        }
    }
}
