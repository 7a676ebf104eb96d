package io.muster.bench.kafka;

import static io.muster.bench.kafka.ComparedCluster.VOTERS;

import io.muster.bench.Quiet;
import io.muster.bench.Table;
import io.muster.bench.kafka.ComparedCluster.Listener;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** Times Kafka's controlled shutdown of a node that leads many empty partitions. Each has a follower on one of the two other nodes. */
public final class ControlledShutdown {
    /** Kafka limits the records of one creation. */
    private static final int TOPICS = 10;

    private static final short VERSION = 7;
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration SETTLING = Duration.ofSeconds(5);

    private final ComparedCluster cluster;
    private final int partitions;
    private final int leader;
    private final List<Integer> others;

    private ControlledShutdown(ComparedCluster cluster, int leaderships) {
        this.cluster = cluster;
        this.partitions = leaderships / TOPICS;
        this.leader = cluster.controller() % VOTERS.size() + 1;
        this.others = VOTERS.stream().filter(node -> node != leader).toList();
    }

    /** Arguments: Kafka's class path, and the number of leaderships. */
    public static void main(String[] args) throws IOException {
        Quiet.logs();
        Path work = Files.createTempDirectory("muster-shutdown");
        Jvm jvm = new Jvm(args[0], "-Xmx1536m");
        try (ComparedCluster cluster = new KafkaProcesses(work, jvm, "controller.quorum.append.linger.ms=0\n")) {
            VOTERS.forEach(cluster::format);
            cluster.startVoters();
            new ControlledShutdown(cluster, Integer.parseInt(args[1])).measure();
        }
        FileTree.delete(work);
    }

    private void measure() {
        for (int topic = 0; topic < TOPICS; topic++) {
            create(topic);
            awaitLog(leader, topic, ListOffsetsRequest.CONSUMER_REPLICA_ID);
            awaitLog(follower(topic), topic, ListOffsetsRequest.DEBUGGING_REPLICA_ID);
        }
        SteadyProducer.sleep(SETTLING);
        long beganNs = System.nanoTime();
        cluster.beginStop(leader);
        for (int topic = 0; topic < TOPICS; topic++) {
            awaitLog(follower(topic), topic, ListOffsetsRequest.CONSUMER_REPLICA_ID);
        }
        Table.header(Table.format("Kafka, %,d leaderships", partitions * TOPICS), "ms");
        Table.row(
                "from SIGTERM until other nodes serve all", Table.format("%,.0f", (System.nanoTime() - beganNs) / 1e6));
    }

    private int follower(int topic) {
        return others.get(topic % others.size());
    }

    private static String name(int topic) {
        return "topic-" + topic;
    }

    private void create(int topic) {
        var replicas = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(partition -> partition, partition -> List.of(leader, follower(topic))));
        try (Admin admin = cluster.admin()) {
            ComparedCluster.await(admin.createTopics(List.of(new NewTopic(name(topic), replicas)))
                    .all());
        }
    }

    /** Only a leader answers a consumer. Any replica answers the debugging id. */
    private void awaitLog(int node, int topic, int replicaId) {
        ListOffsetsTopic wanted = new ListOffsetsTopic()
                .setName(name(topic))
                .setPartitions(IntStream.range(0, partitions)
                        .mapToObj(partition -> new ListOffsetsPartition()
                                .setPartitionIndex(partition)
                                .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP))
                        .toList());
        ListOffsetsRequest request = ListOffsetsRequest.Builder.forReplica(VERSION, replicaId)
                .setTargetTimes(List.of(wanted))
                .build(VERSION);
        cluster.launcher.await(name(topic) + " on node " + node, () -> {
            boolean answers = answers(node, request);
            if (!answers) {
                SteadyProducer.sleep(POLL);
            }
            return answers;
        });
    }

    private boolean answers(int node, ListOffsetsRequest request) {
        try {
            var response = (ListOffsetsResponse) KafkaConnection.send(cluster.port(node, Listener.CLIENTS), request);
            return response.topics().get(0).partitions().stream().allMatch(partition -> partition.errorCode() == 0);
        } catch (IOException e) {
            return false;
        }
    }
}
