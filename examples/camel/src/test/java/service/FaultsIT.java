package service;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

/** Takes one cluster through all faults. Its logs and its journal are in target/faults-it. */
class FaultsIT {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final List<String> FILES =
            IntStream.range(0, 600).mapToObj(i -> "file-" + i).toList();

    private final Path dir = Path.of("target", "faults-it").toAbsolutePath();

    @AutoClose
    private final Nodes nodes = new Nodes(dir);

    private final List<History.Fault> faults = new ArrayList<>();
    private List<String> customers = List.of();

    private interface Action {
        void on(int node) throws Exception;
    }

    @Test
    void noTwoNodesWorkAtOnceAndNoFileIsLost() throws Exception {
        start();
        survive("kill -9", "ticks", node -> nodes.end(node, "KILL"), nodes::start);
        survive("a freeze", "files", node -> nodes.signal(node, "STOP"), node -> nodes.signal(node, "CONT"));
        survive("a network cut", "poller", nodes.network::cut, nodes.network::heal);
        deploy();
        addAndRemoveANode();
        replaceCustomers();

        nodes.muster("resources", "grow", "customers", "--partitions", "64");
        awaitAllWork("a growth", 0);

        List<String> moved =
                FILES.stream().filter(file -> !Files.exists(inbox(file))).toList();
        assertThat(moved).hasSizeGreaterThan(20);
        assertThat(history().keysSince(Long.MIN_VALUE, "file")).containsAll(moved);
        assertThat(nodes.muster("health", "--wait")).contains("HEALTHY");
    }

    private void start() throws Exception {
        FileSystemUtils.deleteRecursively(dir);
        Files.createDirectories(dir.resolve("inbox"));
        Files.createFile(dir.resolve("journal"));
        for (String file : FILES) {
            Files.createFile(inbox(file));
        }
        setCustomers(0, 300);
        nodes.prepare(4);
        for (int node : VOTERS) {
            nodes.start(node);
        }
        VOTERS.forEach(nodes::awaitGate);
        awaitAllWork("the start", 0);
    }

    private void survive(String name, String key, Action fault, Action repair) throws Exception {
        int node = history().owner(key);
        fault.on(node);
        faults.add(new History.Fault(node, System.nanoTime()));
        awaitAllWork(name, node);
        repair.on(node);
        nodes.awaitGate(node);
        awaitAllWork("the end of " + name, 0);
    }

    /** The poller's node goes first. No step is excused. */
    private void deploy() throws Exception {
        int first = history().owner("poller");
        for (int i = 0; i < VOTERS.size(); i++) {
            int node = VOTERS.get((first - 1 + i) % VOTERS.size());
            nodes.end(node, "TERM");
            awaitAllWork("SIGTERM of node " + node, node);
            nodes.start(node);
            nodes.awaitGate(node);
        }
    }

    private void addAndRemoveANode() throws Exception {
        long since = System.nanoTime();
        nodes.start(4);
        await("node 4 works")
                .atMost(Nodes.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> history().since(since, "begin").stream().anyMatch(line -> line.node() == 4));
        nodes.end(4, "TERM");
        awaitAllWork("the leave of a fourth node", 4);
        assertThat(history().keysSince(since, "LEFT")).containsExactly("4");
    }

    private void replaceCustomers() throws IOException {
        List<String> removed = customers.subList(0, 100);
        setCustomers(100, 500);
        awaitAllWork("a change of the customers", 0);
        long since = System.nanoTime();
        awaitAllWork("another round", 0);
        assertThat(history().keysSince(since, "begin")).doesNotContainAnyElementsOf(removed);
    }

    private void setCustomers(int from, int to) throws IOException {
        customers = IntStream.range(from, to).mapToObj(i -> "customer-" + i).toList();
        Files.move(Files.write(dir.resolve("customers.new"), customers), dir.resolve("customers"), ATOMIC_MOVE);
    }

    /** @param absent a node whose work does not count */
    private void awaitAllWork(String after, int absent) throws IOException {
        long since = System.nanoTime();
        await("all work after " + after)
                .atMost(Nodes.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    Set<String> missing = new HashSet<>(customers);
                    missing.addAll(List.of("ticks", "files", "poller"));
                    history().since(since, "begin").stream()
                            .filter(line -> line.node() != absent)
                            .forEach(line -> missing.remove(line.key()));
                    assertThat(missing).isEmpty();
                });
        assertThat(history().overlaps(faults)).as("after %s", after).isEmpty();
        System.out.println("All work runs after " + after + ".");
    }

    private Path inbox(String file) {
        return dir.resolve("inbox").resolve(file);
    }

    private History history() throws IOException {
        return History.read(dir.resolve("journal"));
    }
}
