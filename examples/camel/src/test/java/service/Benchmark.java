package service;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;

/** Prints the table "Camel and keys" of docs/benchmarks.md. Not thread-safe. */
final class Benchmark implements AutoCloseable {
    static final int SESSION_MS = 3_000;

    private static final int RUNS = 3;
    private static final int ZOOKEEPER_TICK_MS = 50;
    private static final long SETTLE_MS = 4_000;
    private static final Duration WARM_UP = Duration.ofSeconds(45);
    private static final Duration IDLE = Duration.ofSeconds(8);
    private static final int NAMES_PER_NODE = 666;

    /** A process, and the first and the last number that it has printed since {@link #forget}. */
    private static final class Node {
        private final Process process;
        private volatile long first = -1;
        private volatile long last = -1;

        Node(Process process) {
            this.process = process;
            Thread.ofPlatform().daemon().start(() -> {
                try {
                    process.inputReader()
                            .lines()
                            .filter(line -> line.startsWith("= "))
                            .forEach(this::take);
                } catch (UncheckedIOException _) {
                    // the process was killed
                }
            });
        }

        private void take(String line) {
            last = Long.parseLong(line.substring(2));
            first = first < 0 ? last : first;
        }

        void forget() {
            first = -1;
        }
    }

    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final IntFunction<List<String>> arguments;

    private Benchmark(IntFunction<List<String>> arguments) throws IOException {
        this.arguments = arguments;
        for (int id = 1; id <= 3; id++) {
            start(id);
        }
    }

    public static void main(String[] args) throws Exception {
        IO.println("| minimum / median / maximum | measured | baseline | ratio of the medians |\n|---|---|---|---|");
        InstanceSpec server = new InstanceSpec(
                null,
                -1,
                -1,
                -1,
                true,
                -1,
                ZOOKEEPER_TICK_MS,
                -1,
                Map.of("clientPortAddress", "127.0.0.1", "maxSessionTimeout", "" + SESSION_MS),
                "127.0.0.1");
        double[][] onZooKeeper;
        try (TestingServer zooKeeper = new TestingServer(server, true)) {
            onZooKeeper = gaps(_ -> List.of("zookeeper", zooKeeper.getConnectString()));
        }
        double[][] onMuster = gaps(members("muster", ""));
        row("a route's gap after kill -9, against ZooKeeper, ms", onMuster[0], onZooKeeper[0]);
        row("a route's gap after SIGTERM, against ZooKeeper, ms", onMuster[1], onZooKeeper[1]);
        row("the failover of 100,000 keys, against 100, ms", keyFailovers(100_000), keyFailovers(100));
        names();
    }

    /** The arguments of three voters that have a new cluster. */
    private static IntFunction<List<String>> members(String work, String parameter) throws IOException {
        Path dir = Files.createTempDirectory(Path.of("target"), work).toAbsolutePath();
        int ports = 13_000 + 20 * ThreadLocalRandom.current().nextInt(500);
        String voters = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> id + "@127.0.0.1:" + (ports + 10 + id))
                .collect(Collectors.joining(","));
        for (int id = 1; id <= 3; id++) {
            Files.write(
                    dir.resolve(id + ".properties"),
                    List.of(
                            "cluster.name=benchmark",
                            "node.id=" + id,
                            "controller.quorum.voters=" + voters,
                            "log.dir=" + dir.resolve("data" + id),
                            "broker.session.timeout.ms=" + SESSION_MS));
        }
        return id -> List.of(work, dir.resolve(id + ".properties").toString(), parameter);
    }

    private static double[][] gaps(IntFunction<List<String>> arguments) throws Exception {
        try (Benchmark cluster = new Benchmark(arguments)) {
            return new double[][] {repeat(() -> cluster.gapMs("KILL")), repeat(() -> cluster.gapMs("TERM"))};
        }
    }

    private double gapMs(String signal) throws Exception {
        until(() -> nodes.values().stream().allMatch(node -> node.last >= 0)
                && nodes.values().stream().anyMatch(node -> node.last > 0));
        settle();
        int leader = nodes.keySet().stream()
                .max(Comparator.comparingLong(id -> nodes.get(id).last))
                .orElseThrow();
        nodes.values().forEach(Node::forget);
        Node ended = end(leader, signal);
        until(() -> nodes.values().stream().anyMatch(node -> node.first > 0));
        ended.process.waitFor();
        long nextNs = nodes.values().stream()
                .mapToLong(node -> node.first)
                .filter(ns -> ns > 0)
                .min()
                .orElseThrow();
        start(leader);
        return (nextNs - ended.last) / 1e6;
    }

    private static double[] keyFailovers(int keys) throws Exception {
        try (Benchmark cluster = new Benchmark(members("keys", "" + keys))) {
            return repeat(() -> cluster.keyFailoverMs(keys));
        }
    }

    private double keyFailoverMs(int keys) throws Exception {
        Callable<Boolean> allRun =
                () -> nodes.values().stream().mapToLong(node -> node.last).sum() == keys;
        until(() -> nodes.values().stream().allMatch(node -> node.last > keys / 5));
        settle();
        until(allRun);
        int victim = 1 + ThreadLocalRandom.current().nextInt(3);
        long beganNs = System.nanoTime();
        end(victim, "KILL");
        until(allRun);
        double tookMs = (System.nanoTime() - beganNs) / 1e6;
        start(victim);
        return tookMs;
    }

    /** Two clusters idle side by side, so that the host's speed is the same for both. */
    private static void names() throws Exception {
        try (Benchmark with = new Benchmark(members("names", "" + NAMES_PER_NODE))) {
            with.awaitNames(NAMES_PER_NODE);
            try (Benchmark without = new Benchmark(members("names", "0"))) {
                without.awaitNames(0);
                Thread.sleep(WARM_UP);
                double[][] percent = new double[2][RUNS];
                for (int n = 0; n < RUNS; n++) {
                    long withMs = with.cpuMs();
                    long withoutMs = without.cpuMs();
                    Thread.sleep(IDLE);
                    percent[0][n] = 100.0 * (with.cpuMs() - withMs) / IDLE.toMillis();
                    percent[1][n] = 100.0 * (without.cpuMs() - withoutMs) / IDLE.toMillis();
                }
                Arrays.stream(percent).forEach(Arrays::sort);
                row("three idle nodes with 1,998 dormant names, against none, % of one core", percent[0], percent[1]);
            }
        }
    }

    private void awaitNames(int names) {
        until(() -> nodes.values().stream().allMatch(node -> node.last == names));
    }

    private long cpuMs() {
        return nodes.values().stream()
                .mapToLong(node ->
                        node.process.info().totalCpuDuration().orElseThrow().toMillis())
                .sum();
    }

    private void start(int id) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                BenchmarkNode.class.getName()));
        command.addAll(arguments.apply(id));
        nodes.put(
                id,
                new Node(new ProcessBuilder(command).redirectErrorStream(true).start()));
    }

    private Node end(int id, String signal) throws IOException, InterruptedException {
        Node node = nodes.remove(id);
        Network.run(List.of("kill", "-" + signal, "" + node.process.pid()));
        return node;
    }

    /** A fault must not always hit the same phase of the heartbeats. */
    private static void settle() throws InterruptedException {
        Thread.sleep(SETTLE_MS + ThreadLocalRandom.current().nextInt(1_000));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    private static double[] repeat(Callable<Double> run) throws Exception {
        double[] results = new double[RUNS];
        for (int n = 0; n < RUNS; n++) {
            results[n] = run.call();
        }
        Arrays.sort(results);
        return results;
    }

    private static void row(String title, double[] measured, double[] baseline) {
        IO.println("| %s | %s | %s | %.2f |"
                .formatted(title, spread(measured), spread(baseline), measured[RUNS / 2] / baseline[RUNS / 2]));
    }

    private static String spread(double[] sorted) {
        return DoubleStream.of(sorted[0], sorted[RUNS / 2], sorted[RUNS - 1])
                .mapToObj(value -> (value < 100 ? "%.1f" : "%,.0f").formatted(value))
                .collect(Collectors.joining(" / "));
    }

    @Override
    public void close() {
        nodes.values().forEach(node -> node.process.destroyForcibly().onExit().join());
    }
}
