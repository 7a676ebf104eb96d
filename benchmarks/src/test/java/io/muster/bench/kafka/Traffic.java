package io.muster.bench.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.bench.kafka.Clients.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Writes one topic with Kafka's producer and with {@code kcat}, and checks that both kinds of consumer find each acknowledged record at its offset, and the producer's once and in order. */
final class Traffic implements AutoCloseable {
    static final String TOPIC = "orders";
    static final int PARTITIONS = 12;
    static final String LOST = "acknowledged records that are not at their offset";
    static final String DISORDER = "records that repeat or precede an earlier one of their partition";

    private static final Pattern DELIVERED = Pattern.compile("delivered to partition (\\d+) \\(offset (\\d+)\\)");

    private final Clients clients;
    private final SteadyProducer producer;
    private final List<TopicPartition> partitions = Clients.partitions(TOPIC, PARTITIONS);
    private final List<TopicRecord> writtenByKcat = new ArrayList<>();

    /** Keeps its position through all faults. */
    private final KafkaConsumer<String, String> consumer;

    private final Set<TopicRecord> consumed = new HashSet<>();

    Traffic(ComparedCluster cluster) {
        clients = new Clients(cluster);
        cluster.createTopic(TOPIC, PARTITIONS);
        cluster.awaitRecovery(TOPIC);
        producer = new SteadyProducer(clients.bootstrap(), TOPIC, PARTITIONS, 100, true);
        consumer = clients.consumer(Map.of());
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    SteadyProducer producer() {
        return producer;
    }

    /** Writes with both clients, and reads everything. */
    void verify() {
        try {
            writeWithKcat();
            producer.awaitRound();
            List<TopicRecord> acknowledged = new ArrayList<>(producer.acknowledged());
            acknowledged.addAll(writtenByKcat);
            Set<TopicRecord> readByKcat = readWithKcat();
            assertThat(missing(acknowledged, readByKcat)).as(LOST).isEmpty();
            assertThat(outOfOrder(readByKcat)).as(DISORDER).isEmpty();
            consumeToEnd();
            assertThat(missing(acknowledged, consumed)).as(LOST).isEmpty();
            assertThat(missing(List.copyOf(consumed), readWithKcat()))
                    .as("consumed records that have changed")
                    .isEmpty();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<TopicRecord> missing(List<TopicRecord> expected, Set<TopicRecord> found) {
        return expected.stream().filter(record -> !found.contains(record)).toList();
    }

    private static List<TopicRecord> outOfOrder(Set<TopicRecord> found) {
        Map<Integer, Long> highest = new HashMap<>();
        List<TopicRecord> wrong = new ArrayList<>();
        for (TopicRecord record : found.stream()
                .sorted(Comparator.comparingLong(TopicRecord::offset))
                .toList()) {
            if (record.value().startsWith(SteadyProducer.PREFIX)) {
                long number = Long.parseLong(record.value().substring(SteadyProducer.PREFIX.length()));
                if (number <= highest.getOrDefault(record.partition(), -1L)) {
                    wrong.add(record);
                }
                highest.merge(record.partition(), number, Math::max);
            }
        }
        return wrong;
    }

    private void writeWithKcat() throws IOException, InterruptedException {
        String value = "kcat-" + writtenByKcat.size();
        Output output = clients.kcat(List.of(value), "-P", "-t", TOPIC, "-vv");
        assertThat(output.exitCode()).as(output.errors()).isZero();
        var report = DELIVERED.matcher(output.errors());
        assertThat(report.find()).as(output.errors()).isTrue();
        writtenByKcat.add(new TopicRecord(Integer.parseInt(report.group(1)), Long.parseLong(report.group(2)), value));
    }

    private Set<TopicRecord> readWithKcat() throws IOException, InterruptedException {
        Output output = clients.kcat(
                List.of(),
                "-C",
                "-t",
                TOPIC,
                "-e",
                "-f",
                "%p %o %s\\n",
                "-X",
                "check.crcs=true",
                "-X",
                "fetch.wait.max.ms=10");
        assertThat(output.exitCode()).as(output.errors()).isZero();
        Set<TopicRecord> found = new HashSet<>();
        for (String line : output.lines()) {
            String[] words = line.split(" ", 3);
            found.add(new TopicRecord(Integer.parseInt(words[0]), Long.parseLong(words[1]), words[2]));
        }
        return found;
    }

    private void consumeToEnd() {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        clients.cluster().launcher.await("the consumer", () -> {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(each -> consumed.add(new TopicRecord(each.partition(), each.offset(), each.value())));
            return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
    }
}
