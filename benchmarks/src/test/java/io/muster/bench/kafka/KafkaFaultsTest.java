package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.VOTERS;
import static io.muster.bench.kafka.Traffic.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Every acknowledged record is at its offset, once and in order, during each fault and after it. */
@Tag("examples-1")
@Timeout(400)
class KafkaFaultsTest {
    private static final int NEW_BROKER = 4;

    /** Several records for each partition, and less than the lag at which a follower is evicted. */
    private static final Duration PAUSE = Duration.ofMillis(700);

    private static final String LOG_OF_0_3_0 = "cd2a94577 7 AAAAAAAAAAAAAAA9_____wJHkVzTAAAAAAAAAAABottXqjkAAAGi21eqOf"
            + "__________________AAAAARYAAAABCmZpcnN0AA\n";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @Test
    void noAcknowledgedRecordIsLost() throws IOException {
        try (var cluster = Clients.startCluster(dir);
                var traffic = new Traffic(cluster)) {
            traffic.verify();

            int leader = cluster.controller() % VOTERS.size() + 1;
            cluster.kill(leader);
            verifyAndRestart(cluster, traffic, leader);

            int controller = cluster.controller();
            cluster.kill(controller);
            verifyAndRestart(cluster, traffic, controller);

            cluster.pause(leader);
            cluster.awaitFailover(TOPIC);
            traffic.verify();
            cluster.resume(leader);
            verifyRecovery(cluster, traffic);

            for (int node : VOTERS) {
                cluster.stop(node);
                verifyAndRestart(cluster, traffic, node);
            }

            killWithLaggingFollowers(cluster, traffic);

            cluster.format(NEW_BROKER);
            cluster.start(NEW_BROKER);
            verifyRecovery(cluster, traffic);

            cluster.kill(leader);
            FileTree.delete(cluster.disk(leader));
            cluster.format(leader);
            verifyAndRestart(cluster, traffic, leader);
        }
    }

    @Test
    void anAcknowledgementBeforeReplicationIsDetected() throws IOException {
        assertDetected("awaitCommit(write, deadlineNs);", "", Traffic.LOST);
    }

    @Test
    void aRetryThatIsStoredAgainIsDetected() throws IOException {
        assertDetected("if (!first.hasProducerId())", "if (true)", Traffic.DISORDER);
    }

    private void assertDetected(String right, String wrong, String finding) throws IOException {
        String source = Files.readString(Clients.EXAMPLES.resolve("kafka-broker/src/main/java/broker/Produce.java"));
        assertThat(source).containsOnlyOnce(right);
        Path planted = Files.writeString(dir.resolve("Produce.java"), source.replace(right, wrong));

        try (var cluster = Clients.startCluster(dir, planted);
                var traffic = new Traffic(cluster)) {
            assertThatThrownBy(() -> killWithLaggingFollowers(cluster, traffic))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining(finding);
        }
    }

    @Test
    void aLeaderThatDoesNotKnowItsHighWatermarkReportsNoEnd() throws Exception {
        try (var cluster = Clients.startCluster(dir);
                Admin admin = cluster.admin()) {
            Clients clients = new Clients(cluster);
            NewTopic strict = new NewTopic(TOPIC, 1, (short) 3).configs(Map.of("min.insync.replicas", "3"));
            ComparedCluster.await(admin.createTopics(List.of(strict)).all());
            assertThat(clients.kcat(List.of("kept"), "-P", "-t", TOPIC).exitCode())
                    .isZero();
            VOTERS.forEach(cluster::kill);
            cluster.start(1);
            cluster.start(2);
            cluster.awaitFailover(TOPIC);

            var read = new FutureTask<>(() -> clients.kcat(List.of(), "-C", "-t", TOPIC, "-e"));
            new Thread(read).start();
            cluster.start(3);

            assertThat(read.get().lines()).containsExactly("kept");
        }
    }

    @Test
    void aLogOfAnEarlierReleaseOpensAndGrows() throws Exception {
        try (var cluster = Clients.startCluster(dir)) {
            Clients clients = new Clients(cluster);
            cluster.createTopic(TOPIC, 1);
            assertThat(clients.kcat(List.of("replaced"), "-P", "-t", TOPIC).exitCode())
                    .isZero();
            cluster.awaitRecovery(TOPIC);
            VOTERS.forEach(cluster::kill);
            for (int node : VOTERS) {
                try (var files = Files.newDirectoryStream(cluster.disk(node).resolve("data"), TOPIC + ".*.log")) {
                    Files.writeString(files.iterator().next(), LOG_OF_0_3_0);
                }
            }
            cluster.startVoters();

            try (var producer = clients.producer(Map.of())) {
                assertThat(producer.send(new ProducerRecord<>(TOPIC, "second"))
                                .get()
                                .offset())
                        .isEqualTo(1);
            }
            assertThat(clients.kcat(List.of(), "-C", "-t", TOPIC, "-e").lines()).containsExactly("first", "second");
        }
    }

    /** On loopback, a follower is rarely behind at a kill. Paused ones are, once their pending fetches are answered. */
    private static void killWithLaggingFollowers(ComparedCluster cluster, Traffic traffic) {
        traffic.producer().awaitRound();
        cluster.pause(2);
        cluster.pause(3);
        SteadyProducer.sleep(PAUSE);
        cluster.kill(1);
        cluster.resume(2);
        cluster.resume(3);
        verifyAndRestart(cluster, traffic, 1);
    }

    private static void verifyAndRestart(ComparedCluster cluster, Traffic traffic, int node) {
        cluster.awaitFailover(TOPIC);
        traffic.verify();
        cluster.start(node);
        verifyRecovery(cluster, traffic);
    }

    /** Each broker leads again, so its own copy is read. */
    private static void verifyRecovery(ComparedCluster cluster, Traffic traffic) {
        cluster.awaitRecovery(TOPIC);
        traffic.verify();
    }
}
