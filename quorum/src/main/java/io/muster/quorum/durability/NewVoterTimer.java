package io.muster.quorum.durability;

import io.muster.quorum.wire.QuorumMembers;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps the election timer of a new voter off until its log names it. Ratis 3.3.0 starts the timer as soon as a leader treats the voter as
 * a member. If the timer expires before the entry that adds the voter has arrived, Ratis takes the voter for a removed one and shuts it
 * down. So appends are marked as initializing until then. Thread-safe.
 */
public final class NewVoterTimer implements ServerInterceptor {
    private final QuorumMembers members;
    private final ByteString self;

    public NewVoterTimer(QuorumMembers members) {
        this.members = members;
        this.self = members.self().toByteString();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the marked request has the type of the original
            public void onMessage(Q message) {
                super.onMessage(
                        message instanceof AppendEntriesRequestProto append && !members.names(self) && !addsSelf(append)
                                ? (Q) append.toBuilder().setInitializing(true).build()
                                : message);
            }
        };
    }

    private boolean addsSelf(AppendEntriesRequestProto append) {
        return append.getEntriesList().stream()
                .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                .anyMatch(peer -> peer.getId().equals(self));
    }
}
