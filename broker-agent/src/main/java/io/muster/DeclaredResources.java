package io.muster;

import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.task.SharedThreads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/** Creates the resources of {@link Muster.Builder#resource} in the background, until they exist or are refused for good. Thread-safe. */
final class DeclaredResources implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(DeclaredResources.class);

    /** An attempt itself waits for a controller and for brokers, so this only paces those that fail at once. */
    private static final long RETRY_MS = 500;

    /** By resource name, the reason why it is not as declared. */
    private final Map<String, String> missing = new ConcurrentSkipListMap<>();

    private volatile boolean isClosed;

    /** @param specs in the order of their declaration */
    void create(MusterAdmin admin, Map<String, ResourceSpec> specs) {
        Map<String, CompletableFuture<?>> earlier = new HashMap<>();
        specs.forEach((name, spec) -> {
            missing.put(name, "waiting for the controller");
            Creation creation = new Creation(admin, name, spec);
            var unused = CompletableFuture.allOf(Stream.of(spec.colocateWith(), spec.apartFrom())
                            .map(earlier::get)
                            .filter(Objects::nonNull)
                            .toArray(CompletableFuture<?>[]::new))
                    .thenRun(creation::attempt);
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
        isClosed = true;
    }

    private final class Creation {
        private final MusterAdmin admin;
        private final String name;
        private final ResourceSpec spec;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final AtomicBoolean hasLoggedShortage = new AtomicBoolean();

        Creation(MusterAdmin admin, String name, ResourceSpec spec) {
            this.admin = admin;
            this.name = name;
            this.spec = spec;
        }

        void attempt() {
            if (isClosed) {
                return;
            }
            var unused = admin.ensureResource(name, spec).whenComplete((resource, failure) -> {
                if (failure == null) {
                    missing.remove(name);
                    ended.complete(true);
                } else if (!isClosed) {
                    failed(
                            failure instanceof CompletionException
                                    ? Objects.requireNonNullElse(failure.getCause(), failure)
                                    : failure);
                }
            });
        }

        private void failed(Throwable failure) {
            boolean lacksBrokers =
                    failure.getCause() instanceof MusterException refusal && ErrorStatus.isBrokerShortage(refusal);
            String why = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            if (lacksBrokers
                    || (failure instanceof MusterException e && e.code().isRetryable())) {
                missing.put(name, "still waiting. " + why);
                // The node reports a missing quorum itself.
                Level level = lacksBrokers && !hasLoggedShortage.getAndSet(true) ? Level.WARN : Level.DEBUG;
                LOG.log(level, "Still waiting to create resource {}. {}", name, why);
                var unused = SharedThreads.after(RETRY_MS, this::attempt);
            } else {
                missing.put(name, "refused. " + why);
                LOG.error(
                        "The declared resource {} was refused, and is not retried until the next start. {}", name, why);
                ended.complete(false);
            }
        }
    }
}
