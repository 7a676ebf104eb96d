package io.muster.controller.decide.cluster;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.NodeSoftware;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which format levels the nodes of the cluster can read: of a voter that answers by its own word, of a broker by its registration, also
 * while it is away. Immutable.
 *
 * @param voters node ids of all voters
 * @param answers how the processes of voters describe themselves now; those that do not answer are missing
 */
public record ClusterSoftware(Set<Integer> voters, List<DescribeNodeReply> answers) {
    public ClusterSoftware {
        voters = Set.copyOf(voters);
        answers = List.copyOf(answers);
    }

    /** All voters and brokers, in order of node id. */
    public List<NodeSoftware> nodes(MetadataImage image) {
        Map<Integer, NodeSoftware.Builder> nodes = new TreeMap<>();
        for (Broker broker : image.brokers()) {
            nodes.put(
                    broker.id(),
                    NodeSoftware.newBuilder()
                            .setId(broker.id())
                            .setBroker(true)
                            .setMinFormatLevel(broker.minFormatLevel())
                            .setMaxFormatLevel(broker.maxFormatLevel()));
        }
        for (int voter : voters) {
            nodes.computeIfAbsent(voter, id -> NodeSoftware.newBuilder().setId(id))
                    .setVoter(true);
        }
        for (DescribeNodeReply answer : answers) {
            NodeSoftware.Builder node = nodes.get(answer.getNodeId());
            if (node != null && answer.getClusterId().equals(image.clusterId())) {
                node.setVersion(answer.getVersion())
                        .setMinFormatLevel(answer.getMinFormatLevel())
                        .setMaxFormatLevel(answer.getMaxFormatLevel());
            }
        }
        return nodes.values().stream().map(NodeSoftware.Builder::build).toList();
    }

    /** Why the log cannot be written at {@code level} now, one sentence for each node that stands in the way. */
    public List<String> obstacles(MetadataImage image, int level) {
        List<String> found = new ArrayList<>();
        for (NodeSoftware node : nodes(image)) {
            int max = node.getMaxFormatLevel();
            if (max == 0) {
                found.add("Voter " + node.getId() + " is not responding, so its version is unknown. Start it.");
            } else if (max < level) {
                boolean isAway =
                        image.broker(node.getId()).filter(Broker::isFenced).isPresent();
                found.add("Node " + node.getId() + " can read format level " + max + " at most. Upgrade it"
                        + (isAway && !node.getVoter()
                                ? ", or remove it from the cluster with 'muster brokers remove " + node.getId() + "'."
                                : "."));
            }
        }
        return found;
    }
}
