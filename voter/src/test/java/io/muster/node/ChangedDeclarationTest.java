package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import io.muster.rpc.v1.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A release declares a resource durable that exists without state. */
@Timeout(180)
@Tag("applications-4")
class ChangedDeclarationTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final ResourceSpec STATELESS = ResourceSpec.of(2, 1);

    @TempDir
    Path dir;

    private final Set<Partition> stored = ConcurrentHashMap.newKeySet();
    private final Set<Partition> led = ConcurrentHashMap.newKeySet();

    private final class Store implements Workload {
        @Override
        public void prepare(Partition partition) {
            stored.add(partition);
        }

        @Override
        public void lead(Ownership ownership) {
            led.add(ownership.partition());
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            led.remove(ownership.partition());
        }

        @Override
        public void drop(Partition partition) {
            stored.remove(partition);
        }
    }

    private Muster start(LocalCluster cluster, ResourceSpec spec) throws IOException {
        return Muster.builder(cluster.config(2))
                .shutdownHook(false)
                .data(DataDirectory.forced(Files.createDirectories(dir.resolve("store")))
                        .storedExactly(List.copyOf(stored)))
                .resource("shards", spec)
                .join(new Store());
    }

    private void serveWithoutState(LocalCluster cluster) throws IOException {
        cluster.start(1);
        try (Muster _ = start(cluster, STATELESS)) {
            await().atMost(SOON).until(() -> led.size() == 2);
        }
    }

    private static void awaitFinding(Muster member, Finding.Severity severity, String text) {
        StatusWatch status = new StatusWatch(member.admin());
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(status.whole().getFindingsList())
                        .anyMatch(finding -> finding.getSeverity() == severity
                                && finding.getSentence().contains(text)));
    }

    @Test
    void aMemberThatStoresItsPartitionsKeepsThemAndServes() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            serveWithoutState(cluster);

            try (Muster upgraded = start(cluster, STATELESS.durable())) {
                await().atMost(SOON)
                        .until(() ->
                                led.size() == 2 && upgraded.rolloutProblem().isEmpty());
                awaitFinding(upgraded, Finding.Severity.CRITICAL, "stateless instead of durable");
                cluster.delete("shards");
                await().during(Duration.ofSeconds(2)).atMost(SOON).until(() -> led.isEmpty() && stored.size() == 2);
            }
        }
    }

    @Test
    void aMemberWithoutThemTakesNoneAndClosesItsGate() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            serveWithoutState(cluster);
            stored.clear();

            try (Muster fresh = start(cluster, STATELESS.durable())) {
                awaitFinding(fresh, Finding.Severity.WARNING, "No replica of it is prepared");

                assertThat(fresh.rolloutProblem())
                        .hasValueSatisfying(problem -> assertThat(problem).contains("stateless instead of durable"));
                assertThat(stored).isEmpty();
                assertThat(led).isEmpty();
            }
        }
    }
}
