package log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.ResourceSpec;
import io.muster.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers with one partition. The disk of its leader fails. */
class DiskFailureTest {
    private final TestCluster cluster = TestCluster.of(3);
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private volatile Disk.Write fault = () -> {};
    private volatile int victim;

    @TempDir
    Path dir;

    @BeforeEach
    void startAndWrite() throws IOException {
        cluster.data(node -> {
            try {
                return new Storage(dir.resolve("" + node), new Disk()).inspect();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        for (int node = 1; node <= 3; node++) {
            start(node);
        }
        cluster.awaitActive();
        cluster.create("orders", ResourceSpec.of(1, 3).replicated(2));
        produce("first");
        cluster.await(() -> Stream.of(1, 2, 3).allMatch(node -> has(node, "first")));
        victim = leader();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start(int node) throws IOException {
        Broker broker = new Broker(Files.createDirectories(dir.resolve("" + node)), new Disk() {
            @Override
            void write(Write write) throws IOException {
                super.write(() -> {
                    if (node == victim) {
                        fault.run();
                    }
                    write.run();
                });
            }
        });
        brokers.put(node, broker);
        broker.joined.complete(cluster.join(node, broker));
        cluster.member(node).announce(Map.of("replica", Wire.serve(0, broker::answer)));
    }

    private int leader() {
        return cluster.leaderOf("orders", 0);
    }

    private List<String> ask(int node, String verb, String argument) {
        try {
            return brokers.get(node).answer(List.of(verb, "orders/0", argument));
        } catch (Exception e) {
            return List.of("ERROR");
        }
    }

    private void produce(String message) {
        cluster.await(() -> ask(leader(), "PRODUCE", message).contains("OK"));
    }

    private boolean has(int node, String message) {
        return ask(node, "CONSUME", "0").contains(message);
    }

    @Test
    void aFullDiskFailsOverAndCatchesUpWhenItHasSpace() {
        fault = () -> {
            throw new IOException("No space left on device");
        };
        produce("second");
        assertNotEquals(victim, leader());
        fault = () -> {};
        cluster.await(() -> has(victim, "first") && has(victim, "second"));
    }

    @Test
    void aHungDiskFailsOverAndCatchesUpWhenItResponds() {
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        fault = repaired::join;
        Wire.daemon(() -> ask(victim, "PRODUCE", "never acknowledged"));
        cluster.await(() -> leader() != victim);
        produce("second");
        repaired.complete(null);
        cluster.await(() -> has(victim, "first") && has(victim, "second"));
    }

    @Test
    void aCorruptLogIsSetAsideAndCopiedAgain() throws IOException {
        cluster.stop(victim);
        Path log;
        try (Stream<Path> files = Files.list(dir.resolve("" + victim))) {
            log = files.filter(file -> file.toString().endsWith(".log")).findAny().orElseThrow();
        }
        String intact = Files.readString(log);
        Files.writeString(log, intact.replace("first", "worst"));
        start(victim);
        cluster.await(() -> has(victim, "first"));
        assertEquals(intact, Files.readString(log));
        assertTrue(Files.exists(Path.of(log + ".corrupt")));
    }
}
