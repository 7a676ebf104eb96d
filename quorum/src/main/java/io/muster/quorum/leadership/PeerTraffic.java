package io.muster.quorum.leadership;

import io.muster.quorum.wire.RaftHeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when each voter last sent a Raft message, and whether its connections are still open. It runs behind {@code
 * QuorumGuard}, so it sees only voters. Thread-safe.
 *
 * <p>A stream that ends while its connection stays open was ended by a living voter, so it is no sign of death. A
 * closed connection is a sign only if the voter sent messages until then; after a long silence, this host itself may
 * have given the connection up. Nor is it a sign just after such a silence has ended: if this process was paused, it
 * now reads old messages, and then the end of a connection that a living leader has replaced ({@link PeerConnections}).
 */
public final class PeerTraffic extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Link> LINK = Attributes.Key.create("muster-link");

    private final long reconnectNs;
    private final long silenceNsMax;
    private final LongSupplier clock;
    private final Map<ByteString, Heard> voters = new HashMap<>();

    /** A connection to this voter's Raft listener. */
    private static final class Link {
        boolean ended;
    }

    private static final class Heard {
        final Set<Link> open = new HashSet<>();
        long lastNs;
        boolean hungUp;
        OptionalLong ledNs = OptionalLong.empty();

        /** The last message, or the end of the last connection if that is later. */
        long quietSinceNs;

        /** When the latest long silence ended; null if there was none. */
        @Nullable
        Long resumedNs;
    }

    /**
     * @param reconnectNs how long a living leader needs to reconnect
     * @param silenceNsMax after a longer silence, the end of a connection is no sign, because the peer may not have
     *     closed it
     * @param clock a monotonic clock, in nanoseconds
     */
    public PeerTraffic(long reconnectNs, long silenceNsMax, LongSupplier clock) {
        this.reconnectNs = reconnectNs;
        this.silenceNsMax = silenceNsMax;
        this.clock = clock;
    }

    /** Whether the voter has closed all the connections on which it sent, and has not reconnected since. */
    public synchronized boolean hasHungUp(ByteString voter) {
        Heard heard = voters.get(voter);
        return heard != null && heard.hungUp && clock.getAsLong() - heard.quietSinceNs >= reconnectNs;
    }

    /** How long until {@link #hasHungUp} can become true, if no message arrives until then. */
    synchronized long silenceLeftNs(ByteString voter) {
        Heard heard = voters.get(voter);
        return heard == null ? reconnectNs : Math.max(0, heard.quietSinceNs + reconnectNs - clock.getAsLong());
    }

    /** When the voter's last message arrived, on the clock; empty if none did since this voter started. */
    public synchronized OptionalLong lastHeardNs(ByteString voter) {
        Heard heard = voters.get(voter);
        return heard == null ? OptionalLong.empty() : OptionalLong.of(heard.lastNs);
    }

    /** When its last append or snapshot chunk arrived. A former leader still sends probes and vote requests. */
    synchronized OptionalLong lastLedNs(ByteString voter) {
        Heard heard = voters.get(voter);
        return heard == null ? OptionalLong.empty() : heard.ledNs;
    }

    private synchronized void heard(ByteString voter, @Nullable Link link, Object message) {
        long nowNs = clock.getAsLong();
        boolean isKnown = voters.containsKey(voter);
        Heard heard = voters.computeIfAbsent(voter, id -> new Heard());
        // A leader replaces silent connections after silenceNsMax at the earliest, when it steps down.
        if (isKnown && nowNs - heard.lastNs > silenceNsMax * 3 / 4) {
            heard.resumedNs = nowNs;
        }
        heard.lastNs = nowNs;
        if (message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto) {
            heard.ledNs = OptionalLong.of(nowNs);
        }
        heard.quietSinceNs = nowNs;
        // a message sent before the connection closed may be read afterwards
        if (link != null && !link.ended) {
            heard.open.add(link);
            heard.hungUp = false;
        }
    }

    private synchronized void ended(Link link) {
        link.ended = true;
        for (Heard heard : voters.values()) {
            if (heard.open.remove(link) && heard.open.isEmpty()) {
                long nowNs = clock.getAsLong();
                heard.quietSinceNs = nowNs;
                boolean hasJustResumed = heard.resumedNs != null && nowNs - heard.resumedNs <= silenceNsMax;
                heard.hungUp = nowNs - heard.lastNs <= silenceNsMax && !hasJustResumed;
            }
        }
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(LINK, new Link()).build();
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
        Link link = attributes == null ? null : attributes.get(LINK);
        if (link != null) {
            ended(link);
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Link link = call.getAttributes().get(LINK);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                RaftRpcRequestProto sender = RaftHeader.of(message);
                if (sender != null) {
                    heard(sender.getRequestorId(), link, message);
                }
                super.onMessage(message);
            }
        };
    }
}
