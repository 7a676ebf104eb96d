package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.ResourceSpec;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeclaredResourcesTest {
    private static final ResourceSpec SPEC = ResourceSpec.of(1, 1);

    @ParameterizedTest
    @EnumSource(names = {"FAILED_PRECONDITION", "NOT_FOUND", "UNAVAILABLE", "ALREADY_EXISTS"})
    void waitingDeclarationsShareThreadsAndDelayOnlyTheirDependants(ErrorCode refusal) {
        Map<String, ResourceSpec> specs = new LinkedHashMap<>();
        IntStream.range(0, 100).forEach(i -> specs.put("waits-" + i, SPEC));
        specs.put("dependant", SPEC.colocatedWith("waits-0"));
        specs.put("other", SPEC);
        AtomicBoolean refuses = new AtomicBoolean(true);
        Set<String> created = ConcurrentHashMap.newKeySet();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();

        try (DeclaredResources declared = new DeclaredResources()) {
            declared.create(
                    (name, spec) -> {
                        threads.add(Thread.currentThread());
                        if (name.startsWith("waits") && refuses.get()) {
                            throw new MusterException(refusal, "Not yet.");
                        }
                        created.add(name);
                    },
                    specs);
            await().until(() -> created.contains("other"));
            assertThat(created).containsExactly("other");
            assertThat(threads).filteredOn(Thread::isAlive).hasSizeLessThanOrEqualTo(DeclaredResources.THREADS);

            refuses.set(false);
            await().until(() -> declared.warnings().isEmpty());
            assertThat(created).isEqualTo(specs.keySet());
        }
    }
}
