package io.muster.client.locate;

import io.grpc.ConnectivityState;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.metadata.image.Generation;
import io.muster.net.AddressPrefetch;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows about a cluster, shared by all its calls: the bootstrap nodes and the last known controller.
 * Thread-safe.
 */
public final class KnownCluster implements AutoCloseable {
    private static final int RECENT_MAX = 8;

    final List<HostPort> bootstrap;
    final OpenChannels channels;
    private final AddressPrefetch prefetch;
    /** The nodes that have answered as the controller, the latest first. */
    private volatile List<HostPort> recent = List.of();

    /** The last known controller; null if unknown. */
    volatile @Nullable HostPort controller;
    /** The offset of the node that described itself last; 0 if unknown. */
    volatile long seenOffset;

    /** The cluster of the bootstrap node that answered last. */
    private volatile String clusterId = "";

    /** By node, the time before which all calls to it were sent on a connection that is dead. */
    final Map<HostPort, Long> deadBeforeNs = new ConcurrentHashMap<>();

    /** The log of that offset. */
    private volatile long seenLogId;

    /** When that was, by {@link System#nanoTime}. */
    volatile long seenNs = System.nanoTime();

    /**
     * @param bootstrap gRPC listeners of the nodes to ask first; any nodes will do
     * @param channels the connections to the nodes
     */
    public KnownCluster(List<HostPort> bootstrap, Channels channels) {
        if (bootstrap.isEmpty()) {
            throw new IllegalArgumentException("no node address given");
        }
        this.bootstrap = List.copyOf(bootstrap);
        this.channels = new OpenChannels(channels);
        this.prefetch = new AddressPrefetch(this::nodes);
    }

    /**
     * The cluster of these nodes.
     *
     * @param nodes "host:port,host:port"
     * @throws IllegalArgumentException if that is not a list of addresses
     */
    public static KnownCluster of(String nodes, Channels channels) {
        return new KnownCluster(
                Stream.of(nodes.split(",", -1))
                        .map(String::strip)
                        .filter(node -> !node.isEmpty())
                        .map(HostPort::parse)
                        .toList(),
                channels);
    }

    /** The nodes to ask first. */
    public List<HostPort> bootstrap() {
        return bootstrap;
    }

    /** The last known controller; empty if unknown. */
    public Optional<HostPort> controller() {
        return Optional.ofNullable(controller);
    }

    /** The last known controller; null if unknown. A learned or cached address is dropped with its connection, because it may pass to another cluster. */
    @Nullable
    HostPort checkedController() {
        HostPort known = controller;
        if (known != null
                && (!bootstrap.contains(known) || HostLookup.needsNameServer(known.host()))
                && channels.to(known).getState(false) != ConnectivityState.READY) {
            controller = null;
            return null;
        }
        return known;
    }

    /** All known nodes, in the order in which to ask them. */
    public List<HostPort> nodes() {
        return Stream.concat(bootstrap.stream(), recent.stream()).distinct().toList();
    }

    /** Records that {@code node} has answered as the controller. */
    void confirm(HostPort node) {
        controller = node;
        if (!recent.contains(node)) {
            recent = Stream.concat(Stream.of(node), recent.stream())
                    .limit(RECENT_MAX)
                    .toList();
            deadBeforeNs.keySet().retainAll(recent);
        }
    }

    /** False if a learned or stale address now leads to another cluster than the bootstrap nodes do. */
    public boolean isMember(HostPort node, DescribeNodeReply reply) {
        if (bootstrap.contains(node) && (clusterId.isEmpty() || !HostLookup.isStale(node.host()))) {
            clusterId = reply.getClusterId();
            return true;
        }
        return clusterId.equals(reply.getClusterId());
    }

    /** Notes the offset that a node has just reported; false if it belongs to an older generation of the quorum, and is ignored. */
    boolean noteOffset(DescribeNodeReply node) {
        long offset = node.getAppliedOffset();
        boolean isOtherLog = offset > 0 && node.getLogId() != seenLogId;
        if (!isOtherLog && Generation.of(offset) < Generation.of(seenOffset)) {
            return false;
        }
        seenOffset = offset;
        seenLogId = node.getLogId();
        seenNs = System.nanoTime();
        return true;
    }

    /** Cancels all calls. */
    @Override
    public void close() {
        prefetch.close();
        channels.close();
    }
}
