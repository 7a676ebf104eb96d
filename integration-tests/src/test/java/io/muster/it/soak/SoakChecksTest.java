package io.muster.it.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks of the soak find planted leaks. The example's {@code VerifierTest} plants lost writes. */
@Tag("gate")
class SoakChecksTest {
    private static final int VOTER = 1;
    private static final int BROKER = 4;

    /** As in a run of 45 minutes, with a disturbance in every fifth round. */
    private static final int ROUNDS = 72;

    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "1, HEAP_KIB, 900, 1", // each change is retained
        "1, OBJECTS_KIB, 100, 1",
        "4, HEAP_KIB, 50, 1",
        "4, THREADS, 1, 5", // one for each disturbance
        "1, DESCRIPTORS, 1, 5",
        "1, DISK_KIB, 900, 1", // the log is not purged
        "4, DISK_KIB, 4, 1"
    })
    void findsALeak(int node, Gauge gauge, long amount, int everyRounds) throws IOException {
        assertThat(judge(node, gauge, round -> 100 + amount * (round / everyRounds), true))
                .singleElement()
                .asString()
                .contains("Node " + node, gauge.label());
        assertThat(dir.resolve("result.txt")).content().contains("GROWS").endsWith("FAILED\n");
    }

    @Test
    void aSawtoothIsLevelButDoesNotHideALeak() throws IOException {
        IntToLongFunction cache = round -> 40_000 + (round + 9) * 900L % 16_384;

        assertThat(judge(VOTER, Gauge.HEAP_KIB, cache, true)).isEmpty();
        assertThat(dir.resolve("result.txt")).content().contains("level").endsWith("PASSED\n");
        assertThat(judge(VOTER, Gauge.HEAP_KIB, round -> cache.applyAsLong(round) + 300L * round, true))
                .hasSize(1);
    }

    @Test
    void lateBurstsAreNoLeak() throws IOException {
        assertThat(judge(BROKER, Gauge.THREADS, round -> round > 40 && round % 5 != 0 ? 70 : 40, true))
                .isEmpty();
    }

    @Test
    void aShortRunSaysThatItJudgesNoLevel() throws IOException {
        assertThat(judge(BROKER, Gauge.THREADS, round -> round, false)).isEmpty();
        assertThat(dir.resolve("result.txt")).content().contains("not judged");
    }

    @Test
    void findsTheFilesOfADeletedTopic() throws IOException {
        NodeFiles files = files();
        for (String name : List.of("orders.1.0.log", "orders.1.0.created", "orders-2.7.1.log", "identity")) {
            Files.createFile(files.dataDir().resolve(name));
        }

        assertThat(files.replicasExcept("orders"))
                .containsExactly(files.dataDir().resolve("orders-2.7.1.log"));
    }

    @Test
    void theDiskCountsAHardLinkOnceAndNoMessages() throws IOException {
        NodeFiles files = files();
        Path segment = Files.write(files.logDir().resolve("log_0-9"), new byte[100]);
        Files.createLink(files.logDir().resolve("history"), segment);
        Files.write(files.dataDir().resolve("identity"), new byte[10]);
        Files.write(files.dataDir().resolve("orders.1.0.log"), new byte[1000]);

        assertThat(files.bytes()).isEqualTo(110);
    }

    @Test
    void aSampleSeesRetainedBytes() throws Exception {
        byte[] retained = new byte[16 << 20];

        Map<Gauge, Long> values = Sample.of(0, SoakNode.usage()).values();

        assertThat(values).containsOnlyKeys(Gauge.values());
        assertThat(values.getOrDefault(Gauge.HEAP_KIB, 0L) - values.getOrDefault(Gauge.OBJECTS_KIB, 0L))
                .isGreaterThan(retained.length / 1024);
        assertThat(List.of(Gauge.OBJECTS_KIB, Gauge.THREADS, Gauge.DESCRIPTORS))
                .allSatisfy(gauge -> assertThat(values.get(gauge)).isPositive());
        Reference.reachabilityFence(retained);
    }

    @Test
    void theThreadOfALeakedPoolCountsUnlessItExpires() {
        ExecutorService leaked = Executors.newFixedThreadPool(1, task -> new Thread(task, "planted-leak"));
        ExecutorService cached = Executors.newCachedThreadPool(task -> new Thread(task, "planted-burst"));
        try {
            leaked.execute(() -> {});
            cached.execute(() -> {});

            await().untilAsserted(() ->
                    assertThat(SoakNode.usage().lines()).contains("thread planted-leak", "expiring planted-burst"));
        } finally {
            leaked.shutdownNow();
            cached.shutdownNow();
        }
    }

    private NodeFiles files() throws IOException {
        return new NodeFiles(Files.createDirectory(dir.resolve("log")), Files.createDirectory(dir.resolve("data")));
    }

    /** The series follows a warm-up that starts from nothing. */
    private List<String> judge(int node, Gauge gauge, IntToLongFunction series, boolean isJudged) throws IOException {
        SoakReport report = new SoakReport(dir, id -> id == VOTER);
        report.sample(node, new Sample(Map.of(gauge, 0L)), false);
        for (int round = 0; round < ROUNDS; round++) {
            report.sample(node, new Sample(Map.of(gauge, series.applyAsLong(round))), true);
        }
        return report.finish("planted", isJudged);
    }
}
