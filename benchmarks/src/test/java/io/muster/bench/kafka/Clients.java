package io.muster.bench.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.bench.kafka.ComparedCluster.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Unmodified clients of one cluster of the example. */
record Clients(ComparedCluster cluster) {
    static final Path EXAMPLES = Path.of("..", "examples");

    /** What {@code kcat} printed. */
    record Output(int exitCode, List<String> lines, String errors) {}

    /** Compiles the example, and starts three brokers. */
    static MusterProcesses startCluster(Path directory, Path... replacements) throws IOException {
        Path distribution = Path.of(Objects.requireNonNull(System.getProperty("muster.dist")));
        Path classes = Files.createDirectory(directory.resolve("classes"));
        Files.copy(distribution.resolve("conf/logback.xml"), classes.resolve("logback.xml"));
        Jvm jvm = new Jvm(ExampleBuild.compile(EXAMPLES, distribution, classes, replacements));
        var cluster = new MusterProcesses(directory, jvm);
        ComparedCluster.VOTERS.forEach(cluster::format);
        cluster.startVoters();
        return cluster;
    }

    static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    String bootstrap() {
        return cluster.bootstrap(Listener.CLIENTS);
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> config = SteadyProducer.clientConfig(bootstrap());
        config.putAll(settings);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** An offset that is out of range fails it. */
    KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        Map<String, Object> config = SteadyProducer.clientConfig(bootstrap());
        config.put("auto.offset.reset", "none");
        config.putAll(settings);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    Output kcat(List<String> input, String... arguments) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(cluster.launcher.directory(), "kcat");
        List<String> command = new ArrayList<>(List.of("kcat", "-b", bootstrap()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectInput(Files.write(directory.resolve("in"), input).toFile())
                .redirectOutput(directory.resolve("out").toFile())
                .redirectError(directory.resolve("err").toFile())
                .start();
        boolean hasEnded = process.waitFor(ComparedCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly();
        String errors = Files.readString(directory.resolve("err"));
        assertThat(hasEnded).as("%s has ended: %s", command, errors).isTrue();
        return new Output(process.exitValue(), Files.readAllLines(directory.resolve("out")), errors);
    }
}
