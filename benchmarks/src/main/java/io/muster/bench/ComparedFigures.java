package io.muster.bench;

import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Puts one system through the steps of {@link KafkaComparison}, on two new clusters. Not thread-safe. */
final class ComparedFigures {
    private static final int KILLS = 3;
    private static final int PARTITIONS = 2_000;
    private static final int CALLERS = 64;
    private static final int SEQUENTIAL_CREATIONS = 300;
    private static final int WARM_UP_CREATIONS = 1_000;
    private static final long CONCURRENT_MS = 5_000;

    /** A row of the table. */
    enum Figure {
        FIRST_BROKER_KILL("kill -9 of a broker, 2,000 × 2: the first time", "ms"),
        LATER_BROKER_KILL("kill -9 of a broker, 2,000 × 2: later", "ms"),
        CONTROLLER_KILL("kill -9 of the controller, until the next change", "ms"),
        START("start of three nodes", "ms"),
        ONE_CALLER("one small creation, one caller", "ms"),
        MANY_CALLERS("small creations, 64 callers", "a second");

        final String label;
        final String unit;

        Figure(String label, String unit) {
            this.label = label;
            this.unit = unit;
        }
    }

    final String name;
    private final Function<Path, ComparedCluster> clusters;
    private final Map<Figure, List<Double>> samples = new EnumMap<>(Figure.class);
    private final List<Double> exitsMs = new ArrayList<>();
    private final AtomicInteger created = new AtomicInteger();

    /** @param clusters prepares a cluster in an empty directory */
    ComparedFigures(String name, Function<Path, ComparedCluster> clusters) {
        this.name = name;
        this.clusters = clusters;
    }

    /** The median of the samples; NaN without any. */
    double median(Figure figure) {
        return median(samples.getOrDefault(figure, List.of()));
    }

    /** The median time that the kernel took to end a killed node. It closes the sockets last, so no failover can be faster. */
    double exitMs() {
        return median(exitsMs);
    }

    private static double median(List<Double> all) {
        return all.isEmpty()
                ? Double.NaN
                : Latencies.median(all.stream().mapToDouble(Double::doubleValue).toArray());
    }

    /** The directories stay if a step fails, because they hold the logs. */
    void measure() throws IOException {
        Path directory = Files.createTempDirectory("muster-comparison");
        try (ComparedCluster cluster = clusters.apply(Files.createDirectory(directory.resolve("controller")))) {
            start(cluster);
            killControllers(cluster);
            createSmall(cluster);
        }
        try (ComparedCluster cluster = clusters.apply(Files.createDirectory(directory.resolve("broker")))) {
            start(cluster);
            killBrokers(cluster);
        }
        FileTree.delete(directory);
    }

    private void start(ComparedCluster cluster) {
        ComparedCluster.NODES.forEach(cluster::format);
        time(Figure.START, () -> {
            ComparedCluster.NODES.forEach(cluster::start);
            cluster.awaitBrokers();
        });
    }

    private void killControllers(ComparedCluster cluster) {
        for (int i = 0; i < KILLS; i++) {
            createOne(cluster, 0).toCompletableFuture().join();
            cluster.awaitIdle();
            int victim = cluster.controller();
            time(Figure.CONTROLLER_KILL, () -> {
                kill(cluster, victim);
                createOne(cluster, 0).toCompletableFuture().join();
            });
            cluster.start(victim);
            cluster.awaitBrokers();
        }
    }

    private CompletionStage<?> createOne(ComparedCluster cluster, int caller) {
        return cluster.create(caller, "small-" + created.incrementAndGet(), 1, 1);
    }

    private void createSmall(ComparedCluster cluster) {
        IntFunction<CompletionStage<?>> creations = caller -> createOne(cluster, caller);
        cluster.awaitIdle();
        Latencies.sequential(creations, WARM_UP_CREATIONS);
        add(
                Figure.ONE_CALLER,
                Latencies.sequential(creations, SEQUENTIAL_CREATIONS).p50Ms());
        Latencies.concurrent(creations, CALLERS, CONCURRENT_MS); // warm-up
        add(
                Figure.MANY_CALLERS,
                Latencies.concurrent(creations, CALLERS, CONCURRENT_MS).perSecond());
    }

    private void killBrokers(ComparedCluster cluster) {
        cluster.create(0, "large", PARTITIONS, 2).toCompletableFuture().join();
        for (int i = 0; i < KILLS; i++) {
            cluster.await("even leaders", () -> {
                cluster.rebalance();
                Map<Integer, Integer> led = cluster.leaders("large");
                return ComparedCluster.NODES.stream()
                        .allMatch(node -> led.getOrDefault(node, 0) >= PARTITIONS * 3 / 10);
            });
            cluster.awaitIdle();
            int victim = cluster.controller() % ComparedCluster.NODES.size() + 1;
            time(i == 0 ? Figure.FIRST_BROKER_KILL : Figure.LATER_BROKER_KILL, () -> {
                kill(cluster, victim);
                cluster.await("new leaders", () -> {
                    Map<Integer, Integer> led = cluster.leaders("large");
                    return cluster.running().stream()
                                    .mapToInt(node -> led.getOrDefault(node, 0))
                                    .sum()
                            == PARTITIONS;
                });
            });
            if (i < KILLS - 1) {
                cluster.start(victim);
                cluster.awaitBrokers();
            }
        }
    }

    private void kill(ComparedCluster cluster, int node) {
        long beganNs = System.nanoTime();
        cluster.kill(node);
        exitsMs.add((System.nanoTime() - beganNs) / 1e6);
    }

    private void time(Figure figure, Runnable step) {
        long beganNs = System.nanoTime();
        step.run();
        add(figure, (System.nanoTime() - beganNs) / 1e6);
    }

    private void add(Figure figure, double value) {
        samples.computeIfAbsent(figure, first -> new ArrayList<>()).add(value);
        System.err.printf("%s: %s: %.1f %s%n", name, figure.label, value, figure.unit);
    }
}
