package io.muster.quorum.durability;

import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.QuorumMembers;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Starts the election timer of a new voter when its log names it. Ratis 3.3.0 leaves that to a flag in the leader's appends, which is wrong
 * in two cases. If the timer expires before the entry that adds the voter has arrived, Ratis takes the voter for a removed one and shuts it
 * down. And a leader that has replaced its appender never clears the flag, so the voter never votes. Thread-safe.
 */
public final class NewVoterTimer implements ServerInterceptor {
    private final QuorumMembers members;
    private final OwnProgress own;
    private final ByteString self;

    public NewVoterTimer(QuorumMembers members, OwnProgress own) {
        this.own = own;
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
                super.onMessage(message instanceof AppendEntriesRequestProto append ? (Q) marked(append) : message);
            }
        };
    }

    private AppendEntriesRequestProto marked(AppendEntriesRequestProto append) {
        boolean waits = !members.names(self) && !(addsSelf(append) && fitsLog(append));
        return append.getInitializing() == waits
                ? append
                : append.toBuilder().setInitializing(waits).build();
    }

    /** Ratis starts the timer before it rejects an append. */
    private boolean fitsLog(AppendEntriesRequestProto append) {
        VoterPosition end = own.reached();
        TermIndexProto previous = append.getPreviousLog();
        return !append.hasPreviousLog()
                || (previous.getTerm() == end.lastTerm() && previous.getIndex() <= end.lastIndex());
    }

    private boolean addsSelf(AppendEntriesRequestProto append) {
        return append.getEntriesList().stream()
                .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                .anyMatch(peer -> peer.getId().equals(self));
    }
}
