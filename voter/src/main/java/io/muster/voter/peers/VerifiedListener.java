package io.muster.voter.peers;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import io.muster.client.transport.SocketPair;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.rpc.session.TcpDialer;
import io.muster.logging.SafeLogger;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the gRPC listener of one voter, at an address where this very process has answered on a direct connection.
 * A refusal at any other address would say nothing about the voter. Used by one thread.
 */
final class VerifiedListener implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(VerifiedListener.class);

    private final Channels channels;
    private final int nodeId;
    private final String clusterId;
    private final HostPort listener;
    private final Function<String, Set<InetAddress>> names;
    private final int timeoutMs;
    private final Runnable news;
    /** Where the process {@link #incarnation} has answered. */
    private final Set<InetAddress> verified = new LinkedHashSet<>();

    private final Set<ManagedChannel> awaited = ConcurrentHashMap.newKeySet();

    private String incarnation = "";
    private int attempts;
    private boolean stranger;
    private @Nullable InetAddress address;
    private @Nullable ManagedChannel channel;
    /** The open connection leads to the verified process. */
    private boolean connected;

    /**
     * @param channels connects to it
     * @param names the last known addresses of a host; used to connect, never to probe
     * @param timeoutMs how long an answer, and a connection, may take
     * @param news called when the connection may have changed
     */
    VerifiedListener(
            Channels channels,
            int nodeId,
            String clusterId,
            HostPort listener,
            Function<String, Set<InetAddress>> names,
            int timeoutMs,
            Runnable news) {
        this.channels = channels;
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.listener = listener;
        this.names = names;
        this.timeoutMs = timeoutMs;
        this.news = news;
    }

    /** The incarnation of the process that answered last; empty if none has. */
    String incarnation() {
        return incarnation;
    }

    /** Opens the connection if needed. True while it is open and leads to the voter. May wait for an answer. */
    boolean isConnected() {
        if (channel != null
                && incarnation.isEmpty()
                && !names.apply(listener.host()).contains(address)) {
            closeChannel(); // an outdated address may be silent, or belong to another node
        }
        ManagedChannel now = channel == null ? open() : channel;
        if (now == null) {
            return false;
        }
        ConnectivityState state = now.getState(true);
        if (state == ConnectivityState.READY) {
            connected = connected || verify(now);
            awaitChange(now);
            return connected;
        }
        connected = false;
        if (incarnation.isEmpty() && state == ConnectivityState.TRANSIENT_FAILURE) {
            closeChannel(); // the name may have further addresses
        }
        return false;
    }

    /** A channel keeps each callback until its state changes, so it gets only one at a time. */
    private void awaitChange(ManagedChannel ready) {
        if (awaited.add(ready)) {
            ready.notifyWhenStateChanged(ConnectivityState.READY, () -> {
                awaited.remove(ready);
                news.run();
            });
        }
    }

    private @Nullable ManagedChannel open() {
        List<InetAddress> meanings = List.copyOf(names.apply(listener.host()));
        if (meanings.isEmpty()) {
            return null;
        }
        InetAddress next = meanings.get(attempts++ % meanings.size());
        address = next;
        channel = channels.to(next, listener.port()).intercept(SocketPair.SEND).build();
        return channel;
    }

    private boolean verify(ManagedChannel at) {
        DescribeNodeReply reply;
        try {
            reply = NodeServiceGrpc.newBlockingStub(at)
                    .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                    .describeNode(DescribeNodeRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            return false;
        }
        if (reply.getNodeId() != nodeId
                || !reply.getClusterId().equals(clusterId)
                || reply.getIncarnation().isEmpty()) {
            if (!stranger) {
                stranger = true;
                LOG.warn(
                        "Node {} of cluster {} answers at {}, the advertised address of voter {}. If that voter dies"
                                + " while it leads, the others notice it only after the election timeout. {}",
                        reply.getNodeId(),
                        reply.getClusterId(),
                        listener,
                        nodeId,
                        incarnation.isEmpty()
                                ? "Correct advertised.listener of node " + nodeId + "."
                                : "It has answered there earlier, so it has probably stopped or moved.");
            }
            return false;
        }
        if (!reply.getIncarnation().equals(incarnation)) {
            verified.clear();
            incarnation = reply.getIncarnation();
        }
        if (reply.getConnection() != ConnectionPath.CONNECTION_DIRECT) {
            verified.clear();
            LOG.info(
                    "The connection to voter {} at {} is not provably direct. If that voter dies while it leads,"
                            + " this one waits for the election timeout.",
                    nodeId,
                    listener);
        } else if (address != null) {
            verified.add(address);
        }
        return true;
    }

    List<String> verified() {
        return verified.stream().map(InetAddress::getHostAddress).toList();
    }

    Dialled probe() {
        return TcpDialer.probe(listener, verified(), timeoutMs);
    }

    private void closeChannel() {
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    @Override
    public void close() {
        closeChannel();
    }
}
