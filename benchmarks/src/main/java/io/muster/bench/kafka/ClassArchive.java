package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.VOTERS;

import io.muster.bench.kafka.ComparedCluster.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Archives the classes that a node of either system loads while it starts, serves and takes over from the controller. */
final class ClassArchive {
    private static final String TOPIC = "training";
    private static final int PARTITIONS = 12;

    private ClassArchive() {}

    /** Returns a JVM that uses the archive, which stays in {@code directory}. */
    static Jvm train(Path directory, String classPath, BiFunction<Path, Jvm, ComparedCluster> clusters)
            throws IOException {
        Path lists = Files.createDirectories(directory.resolve("lists"));
        Path archive = directory.resolve("classes.jsa");
        Jvm listing = new Jvm(classPath, "-XX:DumpLoadedClassList=" + lists.resolve("%p"));
        try (ComparedCluster cluster = clusters.apply(directory, listing)) {
            VOTERS.forEach(cluster::format);
            cluster.startVoters();
            cluster.createTopic(TOPIC, PARTITIONS);
            try (var producer = new SteadyProducer(cluster.bootstrap(Listener.CLIENTS), TOPIC, PARTITIONS, 20, false)) {
                producer.awaitRound();
                int controller = cluster.controller();
                cluster.kill(controller);
                producer.awaitRound();
                cluster.start(controller);
                cluster.awaitRecovery(TOPIC);
            }
            cluster.close();
            Jvm dump = new Jvm(classPath, "-Xshare:dump", "-XX:SharedClassListFile=" + longest(lists));
            cluster.launcher.run(0, dump.command("-XX:SharedArchiveFile=" + archive));
        }
        return new Jvm(classPath, "-Xshare:on", "-XX:SharedArchiveFile=" + archive);
    }

    /** That of the second controller. */
    private static Path longest(Path lists) throws IOException {
        try (Stream<Path> files = Files.list(lists)) {
            return files.max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }
}
