package io.muster.voter.peers;

import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.admission.NewerGeneration;
import io.muster.quorum.recovery.SurvivingLog;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Decides whether a message proves that this voter's generation has a successor. A mistake stops a healthy quorum, so the cluster id is
 * not enough: a restore drill and a re-created cluster have the same one. The sender must be a bootstrap server that follows the same log,
 * or a broker that this log has registered with the same directory and address. Callers check its certificate. Thread-safe.
 *
 * <p>Two cases remain if a cluster is re-created with the same name. A starting voter cannot recognize a node of the earlier cluster that has
 * only a generation number. And a restarted broker that declares no data may join either cluster, and so stop the voter of its own node.
 */
public final class GenerationEvidence {
    private final StorageDirectory storage;
    private final List<HostPort> servers;
    private final Supplier<MetadataImage> image;
    private volatile OptionalLong logId = OptionalLong.empty();

    /** @param image empty until the log is loaded */
    public GenerationEvidence(StorageDirectory storage, List<HostPort> servers, Supplier<MetadataImage> image) {
        this.storage = storage;
        this.servers = List.copyOf(servers);
        this.image = image;
    }

    /** The broker in this process records the generation of each controller that it follows. */
    Optional<NewerGeneration> inStorage() {
        return ifNewer(storage.newestGeneration(), "the broker of this node");
    }

    Optional<NewerGeneration> in(Register register) {
        Registration broker = register.getBroker();
        return ifNewer(register.getGeneration(), "broker " + broker.getBrokerId())
                .filter(newer -> isThisCluster(register.getClusterId())
                        && isMember(
                                broker.getBrokerId(),
                                broker.getDirectoryId(),
                                HostPort.format(broker.getHost(), broker.getPort()))
                        && !(register.hasLogId() && isOtherLog(register.getLogId())));
    }

    Optional<NewerGeneration> in(HostPort address, DescribeNodeReply node) {
        if (!claimsNewer(node) || isOfOtherLog(node)) {
            return Optional.empty();
        }
        String source = "node " + node.getNodeId() + " at " + address;
        if (isMember(node.getNodeId(), node.getDirectoryId(), node.getAdvertisedListener())) {
            return ifNewer(newestKnownTo(node), source);
        }
        // The log id vouches only for the offset. The number in its directory may be left from an earlier cluster.
        return servers.contains(address) ? ifNewer(Generation.of(node.getAppliedOffset()), source) : Optional.empty();
    }

    /** True if the node has this cluster's id and a higher generation, whether that is evidence or not. */
    boolean claimsNewer(DescribeNodeReply node) {
        return isThisCluster(node.getClusterId()) && newestKnownTo(node) > storage.generation();
    }

    /** True if the node's higher generation is that of another log, because the cluster was re-created with the same id. */
    boolean isOfOtherLog(DescribeNodeReply node) {
        return claimsNewer(node) && node.getAppliedOffset() > 0 && isOtherLog(node.getLogId());
    }

    private static long newestKnownTo(DescribeNodeReply node) {
        return Math.max(
                node.getNewestGeneration(), Math.max(node.getGeneration(), Generation.of(node.getAppliedOffset())));
    }

    private Optional<NewerGeneration> ifNewer(long generation, String source) {
        return generation > storage.generation() && Generation.isValid(generation)
                ? Optional.of(new NewerGeneration(generation, source))
                : Optional.empty();
    }

    private boolean isThisCluster(String clusterId) {
        return clusterId.equals(storage.identity().clusterId());
    }

    private boolean isMember(int nodeId, String directoryId, String endpoint) {
        return image.get()
                .broker(nodeId)
                .filter(broker -> broker.directoryId().equals(directoryId)
                        && broker.endpoint().equals(endpoint))
                .isPresent();
    }

    private boolean isOtherLog(long otherLogId) {
        MetadataImage loaded = image.get();
        if (loaded.nextOffset() > 0) {
            return loaded.isOfOtherLog(otherLogId);
        }
        if (logId.isEmpty()) {
            logId = SurvivingLog.logId(storage);
        }
        return logId.orElse(otherLogId) != otherLogId;
    }
}
