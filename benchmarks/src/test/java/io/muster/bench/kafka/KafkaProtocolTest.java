package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.bench.kafka.Clients.Output;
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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients may ask of the example, and how it refuses the rest. */
@Tag("kafka")
@Timeout(60)
class KafkaProtocolTest {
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
    @ValueSource(strings = {"acks=all", "acks=1", "acks=0", "compression.codec=gzip"})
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
                var consumer = clients.consumer(Map.of());
                var admin = MusterAdmin.connect(clients.cluster().bootstrap(Listener.MUSTER))) {
            int next = producer.partitionsFor(partition.topic()).get(0).leader().id() % 3 + 1;
            Answers.await(admin.movePartition(MovePartitionRequest.newBuilder()
                    .setResource(partition.topic())
                    .setTo(next)
                    .build()));
            clients.cluster()
                    .launcher
                    .await(
                            "the new leader",
                            () -> consumer.listTopics().getOrDefault(partition.topic(), List.of()).stream()
                                    .anyMatch(info -> info.leader() != null
                                            && info.leader().id() == next));

            clients.cluster().launcher.await("a stored record", () -> {
                var unused = producer.send(new ProducerRecord<>(partition.topic(), "x"));
                return consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L) > 0;
            });
        }
    }

    @Test
    void aRecordOverTheLimitIsRefused() throws Exception {
        create("large");
        try (var producer = clients.producer(Map.of())) {
            var tooLarge = producer.send(new ProducerRecord<>("large", "x".repeat(17_000)));
            assertThatThrownBy(tooLarge::get).hasCauseInstanceOf(RecordTooLargeException.class);
            assertThat(producer.send(new ProducerRecord<>("large", "x".repeat(16_000)))
                            .get()
                            .offset())
                    .isZero();
        }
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
    void groupsTransactionsAndIdempotenceFail() throws Exception {
        create("plain");
        try (var producer = clients.producer(Map.of("enable.idempotence", true))) {
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>("plain", "x")).get())
                    .hasRootCauseInstanceOf(UnsupportedVersionException.class);
        }
        try (var producer = clients.producer(Map.of("enable.idempotence", true, "transactional.id", "t"))) {
            assertThatThrownBy(producer::initTransactions).hasStackTraceContaining("not supported");
        }
        try (var consumer = clients.consumer(Map.of("group.id", "g"))) {
            consumer.subscribe(List.of("plain"));
            assertThatThrownBy(() -> consumer.poll(Duration.ofSeconds(30)))
                    .isInstanceOf(UnsupportedVersionException.class);
        }
        assertThat(clients.kcat(List.of(), "-G", "g", "plain").errors()).contains("not supported");
        Output idempotent = clients.kcat(List.of("x"), "-P", "-t", "plain", "-X", "enable.idempotence=true");
        assertThat(idempotent.errors()).contains("not supported");
        assertThat(clients.kcat(List.of(), "-C", "-t", "plain", "-e").lines()).isEmpty();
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
