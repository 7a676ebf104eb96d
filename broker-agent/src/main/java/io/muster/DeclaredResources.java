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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * Creates the resources of {@link Muster.Builder#resource} in the background, until they exist or are invalid. A declaration holds no thread
 * between two attempts. Thread-safe.
 */
final class DeclaredResources implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(DeclaredResources.class);
    static final int THREADS = 8;

    private static final ExponentialBackoff WAITING_BACKOFF_MS = new ExponentialBackoff(100, 500);
    private static final ExponentialBackoff REFUSED_BACKOFF_MS = new ExponentialBackoff(100, 10_000);
    /** A controller may lack brokers for so long before that counts as a problem: they can only register once it is elected. */
    static final Duration START_TIME = Duration.ofSeconds(10);

    private final LongSupplier clockNs;

    /** By resource name, the reason why it is not as declared. */
    private final Map<String, String> missing = new ConcurrentSkipListMap<>();

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Threads.numberedDaemons("muster-declared-"),
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile Supplier<CompletionStage<?>> nextJoin = CompletableFuture::new;

    DeclaredResources(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    /** A declaration that waits is also retried when the stage completes that {@code event} has supplied before its last attempt. */
    DeclaredResources retryingAt(Supplier<CompletionStage<?>> event) {
        nextJoin = event;
        return this;
    }

    /**
     * @param ensure makes one attempt
     * @param specs in the order of their declaration
     */
    void create(BiConsumer<String, ResourceSpec> ensure, Map<String, ResourceSpec> specs) {
        threads.allowCoreThreadTimeOut(true);
        Map<String, CompletableFuture<?>> earlier = new HashMap<>();
        specs.forEach((name, spec) -> {
            List<String> awaited = Stream.of(spec.colocateWith(), spec.apartFrom())
                    .filter(earlier::containsKey)
                    .toList();
            missing.put(
                    name, awaited.isEmpty() ? "waiting for the controller" : "waiting for resource " + awaited.get(0));
            Creation creation = new Creation(name, spec.replicas(), () -> ensure.accept(name, spec));
            var unused = CompletableFuture.allOf(
                            awaited.stream().map(earlier::get).toArray(CompletableFuture<?>[]::new))
                    .thenRun(creation::enqueue);
            earlier.put(name, creation.ended);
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
        threads.shutdownNow();
    }

    /** Its attempts do not overlap. */
    private final class Creation {
        private final String name;
        private final int replicas;
        private final Runnable ensure;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private OptionalLong shortageSinceNs = OptionalLong.empty();
        private boolean hasLoggedShortage;
        private int waits;
        private int refusals;

        Creation(String name, int replicas, Runnable ensure) {
            this.name = name;
            this.replicas = replicas;
            this.ensure = ensure;
        }

        void enqueue() {
            threads.execute(() -> {
                CompletionStage<?> join = nextJoin.get();
                try {
                    ensure.run();
                    missing.remove(name);
                    ended.complete(true);
                } catch (RuntimeException e) {
                    if (!threads.isShutdown()) {
                        failed(e, join);
                    }
                }
            });
        }

        /** Counts from the first call, not from the start of this node, which may have waited long for the other voters. */
        private boolean isShortageRecent() {
            long nowNs = clockNs.getAsLong();
            shortageSinceNs = OptionalLong.of(shortageSinceNs.orElse(nowNs));
            return nowNs - shortageSinceNs.getAsLong() < START_TIME.toNanos();
        }

        private void failed(RuntimeException failure, CompletionStage<?> join) {
            ErrorCode code = failure instanceof MusterException known ? known.code() : ErrorCode.INTERNAL;
            boolean lacksBrokers = failure instanceof MusterException known && ErrorStatus.isBrokerShortage(known);
            String why = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            if (lacksBrokers || code.isRetryable() || code == ErrorCode.ALREADY_EXISTS) {
                boolean isStarting = lacksBrokers && isShortageRecent();
                missing.put(
                        name,
                        isStarting
                                ? "still waiting for brokers to join; it requires " + replicas
                                        + (replicas == 1 ? " replica" : " replicas")
                                : "still waiting. " + why);
                // The node reports a missing quorum itself.
                boolean warns = lacksBrokers && !isStarting && !hasLoggedShortage;
                hasLoggedShortage |= warns;
                LOG.log(warns ? Level.WARN : Level.DEBUG, "Still waiting to create resource {}. {}", name, why);
                CompletableFuture<Boolean> due = new CompletableFuture<>();
                var unusedTimer = SharedThreads.after(WAITING_BACKOFF_MS.delay(++waits), () -> due.complete(true));
                var unused = due.runAfterEither(join, this::enqueue);
            } else if (code == ErrorCode.INVALID_ARGUMENT || code == ErrorCode.INTERNAL) {
                LOG.error(
                        "The declared resource {} was refused, and is not retried until the next start. {}", name, why);
                missing.put(name, "refused. " + why);
                ended.complete(false);
            } else {
                LOG.log(
                        refusals == 0 ? Level.ERROR : Level.DEBUG,
                        "The declared resource {} was refused, and is retried with backoff. {}",
                        name,
                        why);
                missing.put(name, "refused. " + why);
                var unused = SharedThreads.after(REFUSED_BACKOFF_MS.delay(++refusals), this::enqueue);
            }
        }
    }
}
