package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.cli.output.Screen;
import io.muster.client.ResourceSpec;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

/** The commands that look at a cluster, against real nodes. */
@Tag("gate")
class OperatorToolsTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @AutoClose
    private final TestCluster cluster = TestCluster.of(3)
            .set("broker.endpoints", "db=pg://anna:hunter2@db")
            .set("broker.tags", "api.token=hunter3");

    private final Set<String> fieldsInCallbacks = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void start() {
        cluster.joinAll(id -> new Workload() {
            @Override
            public void lead(Ownership ownership) {
                fieldsInCallbacks.add(
                        MDC.get("partition") + " " + MDC.get("epoch").equals(Long.toString(ownership.epoch())));
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        });
        cluster.create("orders", 2, 2);
    }

    private Outcome muster(String line) {
        return Outcome.at(cluster.bootstrap(), line.split(" "));
    }

    @Test
    void aDurableResourceGrowsOnlyWithConsent() throws IOException {
        assertThat(muster("balance pause").code()).isZero(); // a move would outdate the plan
        cluster.create("store", ResourceSpec.of(2, 1).durable());
        String grow = "resources alter store --partitions ";
        assertThat(muster("resources grow store --partitions 3").err())
                .contains("a pause does not make its growth safe");

        assertThat(muster(grow + "3").err()).contains(grow + "3 --accept-remap");
        assertThat(muster(grow + "3 --dry-run").err()).contains("--accept-remap");
        assertThat(muster(grow + "3 --accept-remap").code()).isZero();

        cluster.await(
                () -> muster("partitions list --under-replicated -o name").out().isBlank());
        String plan = muster(grow + "4 --accept-remap --dry-run -o json").out();
        Path file = dir.resolve("plan.json");
        String withoutConsent = plan.replaceAll(",\\s*\"acceptRemap\": true", "");
        assertThat(muster("plan apply " + Files.writeString(file, withoutConsent))
                        .err())
                .contains("--accept-remap");
        Outcome applied = muster("plan apply " + Files.writeString(file, plan));
        assertThat(applied.out()).as(applied.err()).contains("store has 4 partitions");
    }

    @Test
    void aPropertyKeepsItsLineBreaksAndIsPrintedOnOneLine() {
        String query = "SELECT a,\r\n\tb\nFROM orders";
        Outcome altered = alter("query=" + query);

        assertThat(altered.out()
                        + muster("history").out()
                        + muster("resources describe orders").out())
                .doesNotContain("\nFROM", "\r");
        assertThat(muster("resources describe orders").out()).contains("query=SELECT a,\\r\\n\\tb\\nFROM orders");
        assertThat(muster("resources describe orders -o json").out()).contains("\"SELECT a,\\r\\n\\tb\\nFROM orders\"");
        assertThat(alter("query=a\n\u001b[2J").err()).contains("value of property 'query'", "\\u001b");
        assertThat(alter("que\nry=a").err()).contains("property name 'que\\nry'");
    }

    private Outcome alter(String property) {
        return Outcome.at(cluster.bootstrap(), "resources", "alter", "orders", "--property", property);
    }

    @Test
    void fromAHealthyClusterToNone() throws IOException {
        assertThat(muster("health --wait 1m").out())
                .startsWith("HEALTHY")
                .contains("3 of 3 voters up; tolerates 1 more failure;");
        assertThat(fieldsInCallbacks).containsOnly("orders/0 true", "orders/1 true");
        assertThat(muster("nodes -o name").out()).isEqualTo("1\n2\n3\n");
        assertThat(muster("partitions list -o name").out()).isEqualTo("orders/0\norders/1\n");
        assertThat(muster("brokers list").out()).doesNotContain("LISTENER");
        assertThat(muster("brokers list -o wide").out()).contains("LISTENER");
        assertThat(muster("resources delete orders -o name").err()).contains("-o name is for lists");
        assertThat(muster("resources describe nothing -o json").err()).startsWith("{\"error\":{\"code\":\"NOT_FOUND\"");
        assertThat(muster("history --kind nonsense -o json").err())
                .hasLineCount(1)
                .contains("\"exitCode\":2");
        assertThat(muster("brokers lst").err()).contains("Did you mean: muster brokers list --bootstrap 127.0.0.1:");
        Outcome.at(cluster.bootstrap(), "balance", "pause", "--reason", "password=\"a hunter4\"");
        assertThat(bundle("whole.zip"))
                .contains("node-3/threads.txt", "node-3/log.txt", "muster-agent", "RESOURCE_CHANGE", "pg://REDACTED@db")
                .doesNotContain("hunter");
        assertThat(muster("debug bundle " + dir.resolve("whole.zip")).err()).contains("exists and was left unchanged");
        muster("resources pause orders");
        await().atMost(SOON).until(() -> muster("partitions list").out().contains("its resource is paused"));
        assertThat(muster("health --wait 1m").code())
                .as("what is paused is no fault")
                .isZero();

        cluster.kill(3);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(muster("health").out())
                        .startsWith("WARNING")
                        .contains(
                                "2 of 3 voters up; tolerates 0 more failures;",
                                "muster history --broker 3 --bootstrap "));
        assertThat(muster("health --wait 1s").code()).isEqualTo(4);
        assertThat(bundle("part.zip"))
                .contains("node-2/config.txt", "node at 127.0.0.1")
                .doesNotContain("node-3/config.txt");

        cluster.kill(2);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(muster("nodes").out()).containsPattern("(?s)1  NOT-READY.*2  DOWN.*3  DOWN"));
        assertThat(muster("health --timeout 2s").out())
                .startsWith("CRITICAL")
                .contains("Quorum lost: 1 of 3 voters up");

        cluster.kill(1);
        assertThat(muster("health").code()).isEqualTo(3);
    }

    private String bundle(String name) throws IOException {
        assertThat(muster("debug bundle " + dir.resolve(name)).code()).isZero();
        StringBuilder all = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(dir.resolve(name)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                all.append(entry.getName()).append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return all.toString();
    }

    @Test
    void watchersGoOnWhenTheControllerDies() {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            StringWriter history = watch(threads, "history --follow --kind resource_change -o json", Map.of());
            StringWriter orders = watch(threads, "history --follow --resource orders", Map.of());
            StringWriter top = watch(threads, "top", Map.of());
            StringWriter plain = watch(threads, "brokers list --watch", Map.of("NO_COLOR", "1"));

            cluster.kill(cluster.controller());
            cluster.create("later", 1, 1);
            muster("resources delete orders");

            await().atMost(SOON).untilAsserted(() -> {
                assertThat(history.toString()).hasLineCount(4).containsOnlyOnce("later");
                assertThat(orders.toString())
                        .containsOnlyOnce("deleted with its 2 partitions")
                        .doesNotContain("later");
                assertThat(top.toString()).contains("\033[31mFENCED", "Service: 1 served, 0 unserved, 0 unknown");
                assertThat(plain.toString()).contains(" FENCED").doesNotContain("\033[31m");
            });
        } finally {
            threads.shutdownNow();
        }
    }

    private StringWriter watch(ExecutorService threads, String line, Map<String, String> environment) {
        StringWriter out = new StringWriter();
        threads.execute(() -> Main.run(
                Screen.of(out, true, environment),
                new PrintWriter(new StringWriter()),
                (line + " --bootstrap " + cluster.bootstrap()).split(" ")));
        await().atMost(SOON).until(() -> !out.toString().isEmpty());
        return out;
    }
}
