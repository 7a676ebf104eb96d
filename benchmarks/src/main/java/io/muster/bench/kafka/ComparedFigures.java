package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.VOTERS;

import io.muster.bench.kafka.ComparedCluster.Listener;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Puts a new cluster of one system through the steps of {@link KafkaComparison}. Not thread-safe. */
final class ComparedFigures {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 300;
    private static final int RECORDS_PER_SECOND = 100;
    private static final int WARM_UP_ROUNDS = 4;

    /** A row of the table, in milliseconds. */
    enum Figure {
        BROKER_KILL("kill -9 of a broker"),
        CONTROLLER_KILL("kill -9 of the controller's node"),
        SILENT_DEATH("silent death of a broker"),
        ROLLING_RESTART("rolling restart"),
        NO_FAULT("no fault"),
        START("start of three nodes");

        final String label;

        Figure(String label) {
            this.label = label;
        }
    }

    final String name;
    private final Function<Path, ComparedCluster> clusters;
    private final Map<Figure, List<Double>> samples = new EnumMap<>(Figure.class);

    /** @param clusters prepares a cluster in an empty directory */
    ComparedFigures(String name, Function<Path, ComparedCluster> clusters) {
        this.name = name;
        this.clusters = clusters;
    }

    double[] samples(Figure figure) {
        return samples.getOrDefault(figure, List.of()).stream()
                .mapToDouble(Double::doubleValue)
                .toArray();
    }

    /** The directory stays if a step fails, because it holds the logs. */
    void measure(int runs, boolean onlyRestarts) throws IOException {
        Path directory = Files.createTempDirectory("muster-comparison");
        try (ComparedCluster cluster = clusters.apply(directory)) {
            VOTERS.forEach(cluster::format);
            long beganNs = System.nanoTime();
            cluster.startVoters();
            add(Figure.START, (System.nanoTime() - beganNs) / 1e6);
            cluster.createTopic(TOPIC, PARTITIONS);
            cluster.awaitRecovery(TOPIC);
            String bootstrap = cluster.bootstrap(Listener.CLIENTS);
            try (var producer = new SteadyProducer(bootstrap, TOPIC, PARTITIONS, RECORDS_PER_SECOND, false)) {
                for (int i = 0; i < WARM_UP_ROUNDS; i++) {
                    producer.awaitRound();
                }
                for (int run = 0; run < runs; run++) {
                    if (!onlyRestarts) {
                        injectFaults(cluster, producer);
                    }
                    restartAll(cluster, producer);
                }
            }
        }
        FileTree.delete(directory);
    }

    private void injectFaults(ComparedCluster cluster, SteadyProducer producer) {
        longestWait(Figure.NO_FAULT, producer, producer::awaitRound);

        int broker = otherThanController(cluster);
        longestWait(Figure.BROKER_KILL, producer, () -> cluster.kill(broker));
        restart(cluster, broker);

        int controller = cluster.controller();
        longestWait(Figure.CONTROLLER_KILL, producer, () -> cluster.kill(controller));
        restart(cluster, controller);

        int silent = otherThanController(cluster);
        longestWait(Figure.SILENT_DEATH, producer, () -> cluster.pause(silent));
        cluster.kill(silent);
        restart(cluster, silent);
    }

    private void restartAll(ComparedCluster cluster, SteadyProducer producer) {
        longestWait(
                Figure.ROLLING_RESTART,
                producer,
                () -> VOTERS.forEach(node -> {
                    cluster.stop(node);
                    restart(cluster, node);
                }));
    }

    private static int otherThanController(ComparedCluster cluster) {
        return cluster.controller() % VOTERS.size() + 1;
    }

    private static void restart(ComparedCluster cluster, int node) {
        cluster.start(node);
        cluster.awaitRecovery(TOPIC);
    }

    /** A round before the fault keeps the previous step out of the figure. One after it reaches every partition. */
    private void longestWait(Figure figure, SteadyProducer producer, Runnable fault) {
        producer.awaitRound();
        producer.takeLongestWaitMs();
        fault.run();
        producer.awaitRound();
        add(figure, producer.takeLongestWaitMs());
    }

    private void add(Figure figure, double ms) {
        samples.computeIfAbsent(figure, first -> new ArrayList<>()).add(ms);
        System.err.printf("%s: %s: %.0f ms%n", name, figure.label, ms);
    }
}
