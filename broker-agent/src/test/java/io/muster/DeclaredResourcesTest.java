package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.ResourceSpec;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.RecentLog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeclaredResourcesTest {
    private static final ResourceSpec SPEC = ResourceSpec.of(1, 1);

    @Test
    void aShortageOfBrokersIsReportedOnlyWhenItHasLastedUnderAController() {
        String advice = "Resource late cannot be created; request fewer replicas.";
        MusterException refusal = new MusterException(ErrorCode.FAILED_PRECONDITION, advice);
        AtomicReference<MusterException> reply =
                new AtomicReference<>(new MusterException(ErrorCode.NOT_CONTROLLER, "No controller."));
        AtomicLong nowNs = new AtomicLong();

        try (DeclaredResources declared = new DeclaredResources(nowNs::get)) {
            declared.create(
                    specs -> Map.of("late", Objects.requireNonNull(reply.get())),
                    Map.of("late", ResourceSpec.of(4, 2)));
            await().until(() -> declared.warnings().contains("resource late: still waiting. No controller."));

            nowNs.addAndGet(10 * DeclaredResources.START_TIME.toNanos());
            reply.set(new MusterException(refusal.code(), advice, ErrorStatus.ofBrokerShortage(refusal)));
            await().until(() -> declared.warnings()
                    .contains("resource late: still waiting for brokers to join; it requires 2 replicas"));
            assertThat(RecentLog.text().lines()).noneMatch(line -> line.contains(" WARN ") && line.contains(advice));

            nowNs.addAndGet(DeclaredResources.START_TIME.toNanos());
            await().untilAsserted(() -> assertThat(RecentLog.text().lines())
                    .anyMatch(line -> line.contains(" WARN ") && line.contains(advice)));
            assertThat(declared.warnings()).containsExactly("resource late: still waiting. " + advice);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED_PRECONDITION", "NOT_FOUND", "UNAVAILABLE", "ALREADY_EXISTS"})
    void waitingDeclarationsShareAttemptsAndDelayOnlyTheirDependants(ErrorCode refusal) {
        Map<String, ResourceSpec> specs = new LinkedHashMap<>();
        IntStream.range(0, 100).forEach(i -> specs.put("waits-" + i, SPEC));
        specs.put("dependant", SPEC.colocatedWith("waits-0"));
        specs.put("other", SPEC);
        AtomicBoolean refuses = new AtomicBoolean(true);
        Set<String> created = ConcurrentHashMap.newKeySet();
        List<Integer> attemptSizes = new CopyOnWriteArrayList<>();

        try (DeclaredResources declared = new DeclaredResources(System::nanoTime)) {
            declared.create(
                    due -> {
                        attemptSizes.add(due.size());
                        Map<String, MusterException> failures = new HashMap<>();
                        for (String name : due.keySet()) {
                            if (name.startsWith("waits") && refuses.get()) {
                                failures.put(name, new MusterException(refusal, "Not yet."));
                            } else {
                                created.add(name);
                            }
                        }
                        return failures;
                    },
                    specs);
            await().until(() -> created.contains("other"));
            assertThat(created).containsExactly("other");
            await().until(() -> attemptSizes.size() >= 2);
            assertThat(attemptSizes).startsWith(101, 100);

            refuses.set(false);
            await().until(() -> declared.warnings().isEmpty());
            assertThat(created).isEqualTo(specs.keySet());
        }
    }

    @Test
    void aJoinEndsTheBackoff() {
        MusterException refusal = new MusterException(ErrorCode.FAILED_PRECONDITION, "Too few brokers.");
        AtomicLong attempts = new AtomicLong();

        try (DeclaredResources declared = new DeclaredResources(() -> 0)) {
            // A broker joins during each attempt. With backoff, these would take minutes.
            declared.retryingAt(() -> CompletableFuture.completedFuture(true), _ -> {})
                    .create(
                            specs -> {
                                if (attempts.incrementAndGet() < 500) {
                                    throw new MusterException(
                                            refusal.code(), "Not yet.", ErrorStatus.ofBrokerShortage(refusal));
                                }
                                return Map.of();
                            },
                            Map.of("late", SPEC));
            await().until(() -> declared.warnings().isEmpty());
        }
        assertThat(attempts).hasValue(500);
    }
}
