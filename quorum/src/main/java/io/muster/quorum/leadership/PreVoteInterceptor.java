package io.muster.quorum.leadership;

import io.muster.quorum.QuorumSettings;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RatisIds;
import io.muster.quorum.wire.SenderId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Applies a voter's {@link PreVoteTieBreak} and {@link PendingVoteCalls}. Never turns a refusal of a vote into a grant. Thread-safe. */
public final class PreVoteInterceptor implements ServerInterceptor, AutoCloseable {
    private static final String REQUEST_VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    /** Ratis's channels can be configured only for the whole JVM, so {@link Outgoing} looks the sender up here. */
    private static final Map<SenderId, PreVoteInterceptor> VOTERS = new ConcurrentHashMap<>();

    private final SenderId self;
    private final QuorumMembers members;
    private final PreVoteTieBreak tieBreak;
    private final PendingVoteCalls pendingCalls = new PendingVoteCalls();

    public PreVoteInterceptor(RaftGroupId group, QuorumMembers members, QuorumSettings settings) {
        this.self = new SenderId(group.toByteString(), members.self().toByteString());
        this.members = members;
        this.tieBreak = new PreVoteTieBreak(
                RatisIds.nodeId(members.self()), TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMinMs()) / 2);
    }

    /** Covers this voter's own requests, too, until this is closed. */
    public void start() {
        VOTERS.put(self, this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!REQUEST_VOTE.equals(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        AtomicReference<@Nullable Q> request = new AtomicReference<>();
        ServerCall<Q, A> replies = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A reply) {
                super.sendMessage(
                        request.get() instanceof RequestVoteRequestProto vote && vote.getPreVote()
                                ? withSuccess(reply, grants(vote, (RequestVoteReplyProto) reply))
                                : reply);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(replies, headers)) {
            @Override
            public void onMessage(Q message) {
                request.set(message);
                super.onMessage(message);
            }

            /** Ratis decides and replies here. The tie-break must see the replies in the order of the decisions. */
            @Override
            public void onHalfClose() {
                if (!(request.get() instanceof RequestVoteRequestProto vote)) {
                    super.onHalfClose();
                } else if (vote.getPreVote()) {
                    synchronized (PreVoteInterceptor.this) {
                        super.onHalfClose();
                    }
                } else if (isFromOtherVoter(vote)) {
                    pendingCalls.handleVote(vote, super::onHalfClose);
                } else {
                    super.onHalfClose();
                }
            }
        };
    }

    private boolean isFromOtherVoter(RequestVoteRequestProto vote) {
        return members.others().stream()
                .anyMatch(peer -> peer.getId()
                        .toByteString()
                        .equals(vote.getServerRequest().getRequestorId()));
    }

    private boolean grants(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        boolean ratisGrants = reply.getServerReply().getSuccess();
        boolean isBehind =
                TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(TermIndex.valueOf(reply.getLastEntry()))
                        < 0;
        if (isBehind || !appliesTo(request, reply)) {
            return ratisGrants;
        }
        int peer = RatisIds.nodeId(request.getServerRequest().getRequestorId().toStringUtf8());
        return tieBreak.grants(peer, request.getCandidateTerm(), ratisGrants, System.nanoTime());
    }

    private static boolean counts(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        boolean isGranted = reply.getServerReply().getSuccess();
        RaftRpcRequestProto header = request.getServerRequest();
        PreVoteInterceptor sender = VOTERS.get(SenderId.of(header));
        if (!isGranted || sender == null || !sender.appliesTo(request, reply)) {
            return isGranted;
        }
        return sender.tieBreak.counts(
                RatisIds.nodeId(header.getReplyId().toStringUtf8()), request.getCandidateTerm(), System.nanoTime());
    }

    /**
     * Only where one grant makes a majority. In a larger quorum the other voters grant only the first request, and a tie-break could
     * stop that very candidate. Polls and empty logs are excluded.
     */
    private boolean appliesTo(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        return members.hasSimpleMajority()
                && members.majority() == 2
                && reply.getTerm() <= request.getCandidateTerm()
                && !request.getCandidateLastEntry().equals(VoterPoll.BEHIND_ALL);
    }

    @SuppressWarnings("unchecked") // the result has the type of the original
    private static <A> A withSuccess(A reply, boolean success) {
        RequestVoteReplyProto.Builder changed = ((RequestVoteReplyProto) reply).toBuilder();
        changed.getServerReplyBuilder().setSuccess(success);
        return (A) changed.build();
    }

    @Override
    public void close() {
        VOTERS.remove(self, this);
    }

    /** The part for Ratis's channels. */
    public static final class Outgoing implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            return REQUEST_VOTE.equals(method.getFullMethodName()) ? new VoteCall<>(call) : call;
        }
    }

    private static final class VoteCall<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private volatile @Nullable Q request;
        private volatile Runnable unregister = () -> {};

        VoteCall(ClientCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(Q message) {
            request = message;
            super.sendMessage(message);
        }

        /** Ratis's calls block, so the same thread runs this and then the listener. */
        @Override
        public void halfClose() {
            super.halfClose();
            if (request instanceof RequestVoteRequestProto vote && !VoterPoll.IS_POLL.get()) {
                PreVoteInterceptor sender = VOTERS.get(SenderId.of(vote.getServerRequest()));
                if (sender != null) {
                    sender.pendingCalls.add(this, vote);
                    unregister = () -> sender.pendingCalls.remove(this);
                }
            }
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            unregister.run();
                            super.onClose(status, trailers);
                        }

                        @Override
                        public void onMessage(A reply) {
                            super.onMessage(
                                    request instanceof RequestVoteRequestProto vote && vote.getPreVote()
                                            ? withSuccess(reply, counts(vote, (RequestVoteReplyProto) reply))
                                            : reply);
                        }
                    },
                    headers);
        }
    }
}
