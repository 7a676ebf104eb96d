package broker;

import io.muster.log.v1.BrokerState;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.Replica;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import java.net.URI;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/** Kafka's metadata from Muster's routes: a topic is a replicated resource, and its ready set is the ISR. */
final class Topics {
    static final String ENDPOINT = "kafka";

    private final RouteSource cluster;
    private final int nodeId;

    Topics(RouteSource cluster, int nodeId) {
        this.cluster = cluster;
        this.nodeId = nodeId;
    }

    /** Any broker can create topics, so each names itself as the controller. */
    MetadataResponseData describe(MetadataRequest request) {
        MetadataResponseData response = new MetadataResponseData().setControllerId(nodeId);
        Routes routes = cluster.routes();
        for (Member member : routes.members()) {
            String address = member.endpoints().get(ENDPOINT);
            if (address != null && !isOffline(member)) {
                response.brokers().add(broker(member.nodeId(), URI.create("//" + address)));
            }
        }
        List<String> all =
                routes.resources().stream().filter(routes::isReplicated).toList();
        for (String name : request.isAllTopics() ? all : request.topics()) {
            MetadataResponseTopic topic = new MetadataResponseTopic().setName(name);
            for (int number = 0; number < partitions(routes, name); number++) {
                topic.partitions().add(partition(routes, name, number));
            }
            Errors error = topic.partitions().isEmpty() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
            response.topics().add(topic.setErrorCode(error.code()));
        }
        return response;
    }

    private static int partitions(Routes routes, String topic) {
        return routes.isReplicated(topic) ? routes.partitionsOf(topic) : 0;
    }

    private static boolean isOffline(Member member) {
        return member.state() == BrokerState.FENCED;
    }

    private static MetadataResponseBroker broker(int id, URI address) {
        return new MetadataResponseBroker()
                .setNodeId(id)
                .setHost(address.getHost())
                .setPort(address.getPort());
    }

    /** The leader epoch stays -1, because Muster's has 64 bits and Kafka's 32. */
    private static MetadataResponsePartition partition(Routes routes, String topic, int number) {
        int leader = routes.leaderOf(topic, number).map(Leader::nodeId).orElse(-1);
        MetadataResponsePartition partition = new MetadataResponsePartition()
                .setPartitionIndex(number)
                .setLeaderId(leader)
                .setErrorCode((leader < 0 ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE).code());
        for (Replica replica : routes.replicasOf(topic, number)) {
            int id = replica.nodeId();
            partition.replicaNodes().add(id);
            if (replica.isReady()) {
                partition.isrNodes().add(id);
            }
            if (isOffline(replica.member())) {
                partition.offlineReplicas().add(id);
            }
        }
        return partition;
    }
}
