package io.muster.bench.kafka;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.RequestHeader;

/** The metadata of one topic, as one broker has it. Kafka's admin client would choose the broker itself. */
record TopicView(int brokers, List<PartitionMetadata> partitions) {
    private static final short VERSION = 9;
    private static final int TIMEOUT_MS = 5_000;

    /** Empty if the broker does not answer. An empty topic name asks only for the brokers. */
    static Optional<TopicView> ask(int port, String topic) {
        MetadataRequest request =
                new MetadataRequest.Builder(topic.isEmpty() ? List.of() : List.of(topic), false).build(VERSION);
        RequestHeader header = new RequestHeader(request.apiKey(), VERSION, "benchmark", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        try (Socket socket = new Socket(ComparedCluster.HOST, port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream()
                    .write(frame.putInt(body.remaining()).put(body).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] reply = new byte[in.readInt()];
            in.readFully(reply);
            var response = (MetadataResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(reply), header);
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
