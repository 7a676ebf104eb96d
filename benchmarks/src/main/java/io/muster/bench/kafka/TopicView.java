package io.muster.bench.kafka;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;

/** The metadata of one topic, as one broker has it. Kafka's admin client would choose the broker itself. */
record TopicView(int brokers, List<PartitionMetadata> partitions) {
    private static final short VERSION = 9;

    /** Empty if the broker does not answer. An empty topic name asks only for the brokers. */
    static Optional<TopicView> ask(int port, String topic) {
        MetadataRequest request =
                new MetadataRequest.Builder(topic.isEmpty() ? List.of() : List.of(topic), false).build(VERSION);
        try {
            var response = (MetadataResponse) KafkaConnection.send(port, request);
            List<PartitionMetadata> partitions = response.topicMetadata().stream()
                    .flatMap(each -> each.partitionMetadata().stream())
                    .toList();
            return Optional.of(new TopicView(response.brokers().size(), partitions));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    boolean isServedBy(Set<Integer> nodes) {
        return !partitions.isEmpty()
                && partitions.stream()
                        .allMatch(each -> each.leaderId.isPresent() && nodes.containsAll(each.inSyncReplicaIds));
    }

    boolean isInSync() {
        return !partitions.isEmpty()
                && partitions.stream()
                        .allMatch(each -> each.leaderId.isPresent()
                                && each.replicaIds.size() == 3
                                && each.inSyncReplicaIds.size() == 3);
    }

    /** True if each node leads nine tenths of its share. */
    boolean isEven(Set<Integer> nodes) {
        return nodes.stream().allMatch(node -> led(node) >= partitions.size() * 9L / 10 / nodes.size());
    }

    private long led(int node) {
        return partitions.stream()
                .filter(each -> each.leaderId.orElse(-1) == node)
                .count();
    }
}
