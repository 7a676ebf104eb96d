package io.muster.client.locate;

import io.grpc.ConnectivityState;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.metadata.image.Generation;
import io.muster.net.AddressPrefetch;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows about a cluster, shared by all its calls: the bootstrap nodes, the voters and the last known controller.
 * Thread-safe.
 */
public final class KnownCluster implements AutoCloseable {
    private static final int RECENT_MAX = 8;
    private static final long VOTERS_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(2);

    final List<HostPort> bootstrap;
    final OpenChannels channels;
    private final AddressPrefetch prefetch;
    private final VoterView voters;
    /** False in a node, which follows the voters itself. */
    private final boolean followsVoters;

    private final AtomicLong votersAskedNs = new AtomicLong(System.nanoTime());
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
        this(new VoterView(bootstrap.stream().map(HostPort::toString).toList()), true, channels);
    }

    /** The cluster of this process's node. */
    public static KnownCluster ofNode(String clusterId, VoterView voters, Channels channels) {
        KnownCluster cluster = new KnownCluster(voters, false, channels);
        cluster.clusterId = clusterId;
        return cluster;
    }

    private KnownCluster(VoterView voters, boolean followsVoters, Channels channels) {
        if (voters.configured().isEmpty()) {
            throw new IllegalArgumentException("no node address given");
        }
        this.voters = voters;
        this.followsVoters = followsVoters;
        this.bootstrap = voters.configured().stream().map(HostPort::parse).toList();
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
        Stream<HostPort> known = voters.endpoints().stream().flatMap(voter -> HostPort.tryParse(voter).stream());
        return Stream.of(bootstrap.stream(), recent.stream(), known)
                .flatMap(nodes -> nodes)
                .distinct()
                .toList();
    }

    public VoterView voters() {
        return voters;
    }

    /** The controller has answered a call. Asks it for the voters in the background, unless that was done just now. */
    void followVoters(HostPort node) {
        long askedNs = votersAskedNs.get();
        long nowNs = System.nanoTime();
        if (followsVoters && nowNs - askedNs > VOTERS_AGE_NS_MAX && votersAskedNs.compareAndSet(askedNs, nowNs)) {
            try {
                var reply = NodeServiceGrpc.newFutureStub(channels.to(node))
                        .withDeadlineAfter(ControllerSearch.DESCRIBE_MS, TimeUnit.MILLISECONDS)
                        .describeNode(DescribeNodeRequest.getDefaultInstance());
                reply.addListener(
                        () -> {
                            if (reply.state() == Future.State.SUCCESS) {
                                noteVoters(reply.resultNow());
                            }
                        },
                        Runnable::run);
            } catch (RejectedExecutionException e) {
                // The client has been closed since the call.
            }
        }
    }

    private void noteVoters(DescribeNodeReply node) {
        if (followsVoters
                && node.getControllerId() == node.getNodeId()
                && node.getClusterId().equals(clusterId)) {
            voters.name(node.getVoterListenersMap().values());
        }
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

    /** False if the address leads to another cluster than this process's node, or else than the bootstrap nodes do. A stale or retired one does not count among those. */
    public boolean isMember(HostPort node, DescribeNodeReply reply) {
        boolean namesCluster = followsVoters && !HostLookup.isStale(node.host()) && !voters.isRetired(node.toString());
        if (bootstrap.contains(node) && (clusterId.isEmpty() || namesCluster)) {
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
        noteVoters(node);
        return true;
    }

    /** Cancels all calls. */
    @Override
    public void close() {
        prefetch.close();
        channels.close();
    }
}
