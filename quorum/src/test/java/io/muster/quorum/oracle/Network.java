package io.muster.quorum.oracle;

import io.muster.quorum.oracle.Delays.Activity;
import io.muster.quorum.oracle.Tally.Event;
import io.muster.quorum.wire.RaftHeader;
import io.muster.quorum.wire.RatisIds;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sits between the transport and all interceptors of each voter. It shows requests to an {@link Exchange} as they arrive and replies as they
 * leave, and then applies the cut. Thread-safe.
 */
final class Network implements ServerInterceptor {
    /** Selects messages by the node ids of their sender and receiver, and by the request to which they belong. */
    interface Links {
        boolean include(int from, int to, Activity request);
    }

    /** @param stalls whether requests arrive when the cut ends, or their calls fail at once. Replies are lost either way */
    private record Cut(Links links, boolean stalls, CompletableFuture<Boolean> end) {}

    private final RaftGroupId group;
    private final RaftRules rules;
    private final Trace trace;
    private final Tally tally;
    private volatile @Nullable Cut cut;

    Network(RaftGroupId group, RaftRules rules, Trace trace, Tally tally) {
        this.group = group;
        this.rules = rules;
        this.trace = trace;
        this.tally = tally;
    }

    /** Replaces the present cut. */
    synchronized void cut(String description, Links links, boolean stalls) {
        heal();
        trace.add((stalls ? "STALL of " : "CUT of ") + description);
        cut = new Cut(links, stalls, new CompletableFuture<>());
    }

    synchronized void heal() {
        Cut ended = cut;
        cut = null;
        if (ended != null) {
            trace.add("HEAL");
            ended.end().complete(true);
        }
    }

    private @Nullable Cut cutOf(int from, int to, Activity request) {
        Cut now = cut;
        if (now == null || !now.links().include(from, to, request)) {
            return null;
        }
        tally.add(Event.MESSAGES_CUT);
        return now;
    }

    private static Activity activityOf(Object request) {
        return switch (request) {
            case AppendEntriesRequestProto append ->
                append.getEntriesCount() > 0 ? Activity.ENTRIES : Activity.HEARTBEAT;
            case RequestVoteRequestProto _ -> Activity.VOTE;
            case InstallSnapshotRequestProto _ -> Activity.SNAPSHOT;
            default -> Activity.TRANSFER;
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var replies = new Replies<>(call);
        return new Requests<>(next.startCall(replies, headers), replies);
    }

    /** The calls of one listener do not overlap. */
    private final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Replies<Q, ?> replies;
        private Activity activity = Activity.BACKGROUND;
        private boolean isBroken;

        Requests(ServerCall.Listener<Q> voter, Replies<Q, ?> replies) {
            super(voter);
            this.replies = replies;
        }

        @Override
        public void onMessage(Q request) {
            RaftRpcRequestProto header = RaftHeader.of(request);
            if (!isBroken && (header == null || !isOfGroup(header) || arrives(header, request))) {
                Delays.runAs(activity, () -> super.onMessage(request));
            }
        }

        private boolean isOfGroup(RaftRpcRequestProto header) {
            return header.getRaftGroupId().getId().equals(group.toByteString());
        }

        private boolean arrives(RaftRpcRequestProto header, Q request) {
            activity = activityOf(request);
            Exchange exchange = replies.begin(header, activity);
            exchange.sent(request);
            Cut hit = cutOf(RatisIds.nodeId(exchange.caller()), RatisIds.nodeId(exchange.callee()), activity);
            if (hit != null && !hit.stalls()) {
                isBroken = true;
                replies.close(Status.UNAVAILABLE.withDescription("cut by the test"), new Metadata());
                super.onCancel();
                return false;
            }
            if (hit != null) {
                var unused = hit.end().join();
            }
            exchange.arrived(request);
            return true;
        }

        /** Ratis handles a unary request here. */
        @Override
        public void onHalfClose() {
            if (!isBroken) {
                Delays.runAs(activity, super::onHalfClose);
            }
        }
    }

    private final class Replies<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private @Nullable Exchange exchange;
        private Activity activity = Activity.BACKGROUND;
        private boolean isClosed;

        Replies(ServerCall<Q, A> call) {
            super(call);
        }

        synchronized Exchange begin(RaftRpcRequestProto header, Activity request) {
            activity = request;
            if (exchange == null) {
                String caller = header.getRequestorId().toStringUtf8();
                exchange = new Exchange(caller, header.getReplyId().toStringUtf8(), rules, trace, tally);
            }
            return exchange;
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!isClosed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A reply) {
            if (isClosed) {
                return;
            }
            if (exchange != null) {
                exchange.replied(reply);
                if (cutOf(RatisIds.nodeId(exchange.callee()), RatisIds.nodeId(exchange.caller()), activity) != null) {
                    trace.add("that reply of " + exchange.callee() + " is lost");
                    return;
                }
            }
            super.sendMessage(reply);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!isClosed) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }
}
