package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.bench.kafka.ComparedCluster.Listener;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.MovePartitionRequest;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients may ask of the example, and how it refuses the rest. */
@Tag("examples-1")
@Timeout(60)
class KafkaProtocolTest {
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(50);

    private static Clients clients;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        clients = new Clients(Clients.startCluster(dir));
    }

    @AfterAll
    static void stop() {
        clients.cluster().close();
    }

    private static TopicPartition create(String topic) {
        clients.cluster().createTopic(topic, 1);
        clients.cluster().awaitRecovery(topic);
        return new TopicPartition(topic, 0);
    }

    @Test
    void aCompressedBatchKeepsKeysHeadersTimestampsAndNulls() {
        TopicPartition partition = create("fields");
        var first = new ProducerRecord<>("fields", 0, 1_000L, "key", "línea 1\nline 2 %20+");
        first.headers().add("trace", "7".getBytes(StandardCharsets.UTF_8));
        try (var producer = clients.producer(Map.of("compression.type", "gzip", "linger.ms", 10_000))) {
            var unused = producer.send(first);
            unused = producer.send(new ProducerRecord<String, String>("fields", 0, 2_000L, "key", null));
        }

        // A limit below one record must not stall the consumer.
        try (var consumer = clients.consumer(Map.of("max.partition.fetch.bytes", 1))) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            List<ConsumerRecord<String, String>> read = new ArrayList<>();
            while (read.size() < 2) {
                consumer.poll(Duration.ofMillis(100)).forEach(read::add);
            }
            assertThat(read).extracting(ConsumerRecord::key).containsExactly("key", "key");
            assertThat(read).extracting(ConsumerRecord::value).containsExactly(first.value(), null);
            assertThat(read).extracting(ConsumerRecord::timestamp).containsExactly(1_000L, 2_000L);
            assertThat(read.get(0).headers()).containsExactlyElementsOf(first.headers());
            assertThat(consumer.offsetsForTimes(Map.of(partition, 1_500L)).values())
                    .extracting("offset")
                    .containsExactly(1L);
            assertThat(consumer.offsetsForTimes(Map.of(partition, 2_500L)).values())
                    .containsOnlyNulls();

            consumer.seek(partition, 3);
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"acks=all", "acks=1", "acks=0", "compression.codec=gzip", "enable.idempotence=true"})
    void kcatReadsWhatItWrote(String setting) throws Exception {
        String topic = create("kcat-" + setting.replace('=', '-')).topic();
        List<String> lines = List.of("a".repeat(500), "b".repeat(500));

        assertThat(clients.kcat(lines, "-P", "-t", topic, "-X", setting).exitCode())
                .isZero();

        assertThat(clients.kcat(List.of(), "-C", "-t", topic, "-c", "2").lines())
                .isEqualTo(lines);
        assertThat(clients.kcat(List.of(), "-L", "-t", topic).lines())
                .contains(" 3 brokers:")
                .anyMatch(line -> line.matches(".*partition 0, leader \\d, replicas: \\d,\\d,\\d, isrs: \\d,\\d,\\d"));
    }

    @Test
    void aBacklogFillsAFetch() {
        TopicPartition partition = create("backlog");
        try (var producer = clients.producer(Map.of("request.timeout.ms", 30_000))) {
            for (int i = 0; i < 1_000; i++) {
                var unused = producer.send(new ProducerRecord<>("backlog", "x".repeat(100)));
            }
        }
        Map<String, Object> patient = Map.of(
                "fetch.min.bytes", 100_000,
                "fetch.max.wait.ms", 100_000,
                "request.timeout.ms", 200_000,
                "max.poll.records", 1_000);
        try (var consumer = clients.consumer(patient)) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(consumer.poll(Duration.ofSeconds(30)).count()).isEqualTo(1_000);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Without an acknowledgement, only a disconnect tells it of the new leader. */
    @Test
    void aProducerWithoutAcksFollowsALeaderThatMoves() throws Exception {
        TopicPartition partition = create("unacknowledged");
        try (var producer = clients.producer(Map.of("acks", "0"));
                var consumer = clients.consumer(Map.of())) {
            moveLeader(
                    partition,
                    producer.partitionsFor(partition.topic()).get(0).leader().id());

            clients.cluster().launcher.await("a stored record", () -> {
                var unused = producer.send(new ProducerRecord<>(partition.topic(), "x"));
                return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L) > 0;
            });
        }
    }

    /** Returns the new leader. */
    private static int moveLeader(TopicPartition partition, int from) {
        int next = from % 3 + 1;
        try (var admin = MusterAdmin.connect(clients.cluster().bootstrap(Listener.MUSTER))) {
            Answers.await(admin.movePartition(MovePartitionRequest.newBuilder()
                    .setResource(partition.topic())
                    .setTo(next)
                    .build()));
        }
        clients.cluster()
                .launcher
                .await(
                        "the new leader",
                        () -> ComparedCluster.VOTERS.stream().allMatch(node -> leader(partition, node) == next));
        return next;
    }

    private static int leader(TopicPartition partition, int asked) {
        return TopicView.ask(clients.cluster().port(asked, Listener.CLIENTS), partition.topic())
                .flatMap(view -> view.partitions().get(0).leaderId)
                .orElse(-1);
    }

    /** Compressed, they arrive in one batch, and together they exceed one reply to a follower. */
    @Test
    void recordsUpToKafkasDefaultMaximumAreReplicated() throws Exception {
        String topic = create("large").topic();
        String largest = "x".repeat(1_048_588 - 72); // the headers of the batch and the record
        Map<String, Object> settings = Map.of(
                "max.request.size",
                2 << 20,
                "batch.size",
                8 << 20,
                "compression.type",
                "gzip",
                "linger.ms",
                10_000,
                "request.timeout.ms",
                30_000);
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = clients.producer(settings)) {
            var tooLarge = producer.send(new ProducerRecord<>(topic, largest + "x"));
            producer.flush();
            assertThatThrownBy(tooLarge::get).hasCauseInstanceOf(RecordTooLargeException.class);
            for (int i = 0; i < 6; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, largest)));
            }
        }
        assertThat(sent.get(5).get().offset()).isEqualTo(5);
        assertThat(read(topic)).hasSize(6).allMatch(largest::equals);
    }

    @Test
    void aNewLeaderRecognizesRetries() throws Exception {
        TopicPartition partition = create("retries");
        int first = leader(partition, 1);
        awaitResponse(partition, first, batch(7, 0, 0, "a", "b"), Errors.NONE, 0);
        awaitResponse(partition, first, batch(7, 0, 2, "c"), Errors.NONE, 2);

        int next = moveLeader(partition, first);

        awaitResponse(partition, next, batch(7, 0, 0, "a", "b"), Errors.NONE, 0);
        // The log has only the start of these batches, as if replication had stopped there.
        awaitResponse(partition, next, batch(7, 0, 2, "c", "d"), Errors.NONE, 2);
        awaitResponse(partition, next, batch(8, 0, 0, "other"), Errors.NONE, 4);
        awaitResponse(partition, next, batch(7, 0, 2, "c", "d", "e"), Errors.DUPLICATE_SEQUENCE_NUMBER, -1);
        assertThat(read("retries")).containsExactly("a", "b", "c", "d", "other", "e");
    }

    @Test
    void gapsAndOldEpochsAreRefused() throws Exception {
        TopicPartition partition = create("gaps");
        int leader = leader(partition, 1);
        awaitResponse(partition, leader, batch(7, 0, 0, "a"), Errors.NONE, 0);

        assertThat(produce(partition, leader, batch(7, 0, 2, "early")).errorCode())
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        awaitResponse(partition, leader, batch(7, 0, 2, "early"), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, -1);
        awaitResponse(partition, leader, batch(7, 1, 0, "b"), Errors.NONE, 1);
        awaitResponse(partition, leader, batch(7, 0, 1, "late"), Errors.INVALID_PRODUCER_EPOCH, -1);
        assertThat(read("gaps")).containsExactly("a", "b");
    }

    private static MemoryRecords batch(long producer, int epoch, int sequence, String... values) {
        SimpleRecord[] records = Stream.of(values)
                .map(value -> new SimpleRecord(1_000, value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        return MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) epoch, sequence, records);
    }

    /** Retries as a producer does, and checks the final response. */
    private static void awaitResponse(
            TopicPartition partition, int node, MemoryRecords batch, Errors error, long offset) throws IOException {
        PartitionProduceResponse response = produce(partition, node, batch);
        while (Errors.forCode(response.errorCode()).exception() instanceof RetriableException) {
            SteadyProducer.sleep(RETRY_BACKOFF);
            response = produce(partition, node, batch);
        }
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(error);
        assertThat(response.baseOffset()).isEqualTo(offset);
    }

    private static PartitionProduceResponse produce(TopicPartition partition, int node, MemoryRecords batch)
            throws IOException {
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
        data.topicData()
                .add(new TopicProduceData()
                        .setName(partition.topic())
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        var response = (ProduceResponse) KafkaConnection.send(
                clients.cluster().port(node, Listener.CLIENTS), new ProduceRequest(data, (short) 9));
        return response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0);
    }

    private static List<String> read(String topic) throws IOException, InterruptedException {
        return clients.kcat(List.of(), "-C", "-t", topic, "-e").lines();
    }

    @Test
    void creationsAreValidated() {
        create("taken");
        try (Admin admin = clients.cluster().admin()) {
            assertThatThrownBy(() -> create(admin, new NewTopic("taken", 1, (short) 3), false))
                    .isInstanceOf(TopicExistsException.class);
            assertThatThrownBy(() -> create(admin, new NewTopic("wide", 1, (short) 4), false))
                    .hasMessageContaining("4 replicas");
            assertThatThrownBy(() -> create(admin, new NewTopic("a b", 1, (short) 3), false))
                    .hasMessageContaining("a b");
            NewTopic compacted = new NewTopic("compacted", 1, (short) 3).configs(Map.of("cleanup.policy", "compact"));
            assertThatThrownBy(() -> create(admin, compacted, false)).isInstanceOf(InvalidConfigurationException.class);

            create(admin, new NewTopic("dry", 1, (short) 3), true);
            create("dry");
        }
    }

    private static void create(Admin admin, NewTopic topic, boolean isDryRun) {
        await(admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(isDryRun))
                .all());
    }

    @Test
    void groupsAndTransactionsFail() throws Exception {
        create("plain");
        try (var producer = clients.producer(Map.of("transactional.id", "t"))) {
            assertThatThrownBy(producer::initTransactions).hasStackTraceContaining("not supported");
        }
        try (var consumer = clients.consumer(Map.of("group.id", "g"))) {
            consumer.subscribe(List.of("plain"));
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30)))
                    .isInstanceOf(UnsupportedVersionException.class);
        }
        assertThat(clients.kcat(List.of(), "-G", "g", "plain").errors()).contains("not supported");
    }

    /** "GET / HT", a negative size, a header that is cut short, and an unknown API. */
    @ParameterizedTest
    @ValueSource(strings = {"474554202f204854", "ffffffff", "000000020003", "0000000a7fff000000000001ffff"})
    void aMalformedRequestClosesOnlyItsConnection(String hex) throws IOException {
        int port = clients.cluster().port(1, Listener.CLIENTS);
        try (Socket socket = new Socket(ComparedCluster.HOST, port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(HexFormat.of().parseHex(hex));
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(TopicView.ask(port, "")).isPresent();
    }
}
