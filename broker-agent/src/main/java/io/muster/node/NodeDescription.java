package io.muster.node;

import io.muster.agent.shell.Agent;
import io.muster.config.Role;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.node.config.NodeConfig;
import io.muster.node.voter.VoterRole;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes this node to others: its identity, its shared settings, and the controller that it knows. Thread-safe. */
final class NodeDescription {
    private final DescribeNodeReply fixed;
    private final StorageDirectory storage;
    private final ConfigDriftMonitor facts;
    private final NodeConfig config;
    private final Supplier<MetadataImage> image;
    private final @Nullable VoterRole voter;
    private final @Nullable Agent agent;

    NodeDescription(
            NodeConfig config,
            StorageDirectory storage,
            String incarnation,
            ConfigDriftMonitor facts,
            Supplier<MetadataImage> image,
            @Nullable VoterRole voter,
            @Nullable Agent agent) {
        StorageIdentity identity = storage.identity();
        this.config = config;
        this.storage = storage;
        this.facts = facts;
        this.image = image;
        this.voter = voter;
        this.agent = agent;
        this.fixed = DescribeNodeReply.newBuilder()
                .setClusterId(identity.clusterId())
                .setClusterName(config.clusterName().orElse(""))
                .setNodeId(identity.nodeId())
                .setDirectoryId(identity.directoryId())
                .setIncarnation(incarnation)
                .setVersion(NodeVersion.CURRENT)
                .setProtocol(PeerVersion.PROTOCOL)
                .setMinFormatLevel(LogCodec.OLDEST_RUNNING_LEVEL)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .setAdvertisedListener(config.advertisedListener().toString())
                .addAllQuorumVoters(FactComparison.voters(config.voters()))
                .addAllRoles(config.roles().stream().map(Role::word).sorted().toList())
                .build();
    }

    DescribeNodeReply describe(DescribeNodeRequest request) {
        DescribeNodeReply.Builder reply = fixed.toBuilder()
                .setControllerId(-1)
                .setNewestGeneration(storage.newestGeneration())
                .putAllSharedSettings(FactComparison.sharedSettings(config, image.get()))
                .addAllDifferences(facts.own());
        if (voter != null) {
            voter.describe(request, reply);
        } else if (agent != null) {
            describeBroker(agent, reply);
        }
        return reply.build();
    }

    /** A broker knows the controller from its session. */
    private static void describeBroker(Agent agent, DescribeNodeReply.Builder reply) {
        reply.setController(agent.status().controller())
                .setControllerId(agent.controllerId())
                .setAppliedOffset(agent.image().nextOffset())
                .setLogId(agent.image().logId());
    }
}
