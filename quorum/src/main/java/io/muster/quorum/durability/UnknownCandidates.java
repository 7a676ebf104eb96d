package io.muster.quorum.durability;

import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.QuorumMembers;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Lets a voter that missed changes of membership vote for a candidate that its log does not name. Raft requires this (Ongaro's
 * dissertation, section 4.1): the candidate's configuration decides which votes count, and this voter learns that configuration only from
 * an elected leader. Ratis 3.3.0 rejects every such candidate. So the request is passed to Ratis under this voter's own id. Ratis compares
 * terms and logs as usual, and stores the vote as one for this voter itself. Thread-safe.
 *
 * <p><b>One vote per term.</b> The stored vote makes Ratis reject every known candidate in that term. Unknown candidates all get the same
 * id, so only the first request of a term is renamed, and only if that term is higher than this voter's, which survives a restart. If this
 * voter becomes a candidate in that term before Ratis sees the request, it has either won, and its log is then ahead of the candidate's,
 * or the request makes it a follower, and its vote for itself is never counted.
 *
 * <p><b>Removed voters.</b> The candidate's log must be ahead of this voter's. A voter whose removal is in this log fails that test, as
 * does a blank disk. It runs behind {@link QuorumGuard}, which checks the addressee and, with TLS, that the candidate is a voter.
 */
public final class UnknownCandidates implements ServerInterceptor {
    private final QuorumMembers members;
    private final OwnProgress own;

    /** The highest term in which a request for a binding vote was renamed. */
    private final AtomicLong renamedTerm = new AtomicLong(-1);

    public UnknownCandidates(QuorumMembers members, OwnProgress own) {
        this.members = members;
        this.own = own;
    }

    /** Whether the message is a vote request of an unknown candidate with a newer log, and this voter has no leader. */
    boolean accepts(Object message) {
        if (!(message instanceof RequestVoteRequestProto vote)) {
            return false;
        }
        ByteString candidate = vote.getServerRequest().getRequestorId();
        TermIndexProto end = vote.getCandidateLastEntry();
        return members.hasSelf()
                && members.all().stream()
                        .noneMatch(peer -> peer.getId().toByteString().equals(candidate))
                && !members.hasOtherLeaderThan(candidate)
                && end.getTerm() > 0
                && own.reached()
                        .logEndsBefore(new VoterPosition(vote.getCandidateTerm(), end.getTerm(), end.getIndex()));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the renamed request has the type of the original
            public void onMessage(Q message) {
                // Ratis rejects a request that is not renamed, and its reply tells the candidate this voter's term.
                super.onMessage(
                        message instanceof RequestVoteRequestProto vote
                                        && accepts(vote)
                                        && (vote.getPreVote() || claim(vote.getCandidateTerm()))
                                ? (Q) renamed(vote)
                                : message);
            }
        };
    }

    /** True at most once for a term, and only for one that this voter has not reached. */
    private boolean claim(long term) {
        OptionalLong current = own.currentTerm();
        return current.isPresent()
                && term > current.getAsLong()
                && term > renamedTerm.getAndAccumulate(term, Math::max);
    }

    private RequestVoteRequestProto renamed(RequestVoteRequestProto vote) {
        return vote.toBuilder()
                .setServerRequest(vote.getServerRequest().toBuilder()
                        .setRequestorId(members.self().toByteString()))
                .build();
    }
}
