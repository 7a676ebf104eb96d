package io.muster.quorum.durability;

import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RaftHeader;
import io.muster.quorum.wire.RatisIds;
import io.muster.security.Peer;
import io.muster.security.TransportSecurity;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Filters the requests to the Raft listener. Only messages between voters pass. Ratis also serves its client and
 * administration protocols there, with which anyone could write entries, change the members or delete the log; Muster
 * uses neither over the network. A message from a sender that is not a voter is refused (Ratis itself would answer
 * SUCCESS and adopt the stranger's term), unless it may have become one while this voter was away: a leader, or a
 * candidate ({@link MembershipRules}). A message addressed to another voter is refused too. Ratis does not check that, and if
 * two addresses lead to one process (a stale name, a reused address), it would acknowledge for two voters. Before a
 * reply is sent, the entries that it acknowledges are durable, and in the mark
 * ({@link CommittedMark}). With TLS, each message must also come from the node that it names as its sender, with a
 * certificate that counts at that moment. Without TLS a sender can lie about its name, so this protects against mistakes, not against
 * an attacker on the network. Thread-safe.
 */
public final class QuorumGuard implements ServerInterceptor {
    /** A message with a term so far ahead is an error or an attack: terms that are used up never come back. */
    private static final long TERM_JUMP_MAX = 1L << 32;

    /** How long a close waits for an append that has already passed; it may hang on the disk. */
    private static final long APPEND_WAIT_MS = 200;

    private static final String RAFT_SERVICE = "ratis.grpc.RaftServerProtocolService";

    private final ByteString self;
    private final QuorumMembers members;
    private final OwnProgress own;
    private final MembershipRules rules;
    private final TransportSecurity security;
    private final LongSupplier viewIndex;
    private final ReadWriteLock appending = new ReentrantReadWriteLock();
    private volatile boolean isClosing;

    /**
     * @param members who votes
     * @param own informed of each message that arrives, and before each reply
     * @param rules decides on vote requests of senders that the log does not name
     * @param security knows which certificates count
     * @param viewIndex the last entry on which this voter can promise leases
     */
    public QuorumGuard(
            QuorumMembers members,
            OwnProgress own,
            MembershipRules rules,
            TransportSecurity security,
            LongSupplier viewIndex) {
        this.viewIndex = viewIndex;
        this.rules = rules;
        this.security = security;
        this.self = members.self().toByteString();
        this.members = members;
        this.own = own;
    }

    /** Drops appends from now on. Ratis closes its log before its listener, and logs an error for each append in between. */
    public void closing() {
        isClosing = true;
        try {
            if (appending.writeLock().tryLock(APPEND_WAIT_MS, TimeUnit.MILLISECONDS)) {
                appending.writeLock().unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void unlessClosing(Runnable append) {
        appending.readLock().lock();
        try {
            if (!isClosing) {
                append.run();
            }
        } finally {
            appending.readLock().unlock();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!RAFT_SERVICE.equals(call.getMethodDescriptor().getServiceName())) {
            return refuse(call, null, "the quorum listener accepts only messages between voters");
        }
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Peer peer = null;
        if (session != null && security.identity().isPresent()) {
            try {
                peer = security.identity().get().peer(session.getPeerCertificates());
            } catch (SSLPeerUnverifiedException | CertificateException e) {
                return refuse(call, null, String.valueOf(e.getMessage()));
            }
        }
        var replies = new DurableReplies<>(call);
        return new KnownSenders<>(next.startCall(replies, headers), call, replies, peer);
    }

    private <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, @Nullable Peer peer, String why) {
        return refuse(call, peer, Status.PERMISSION_DENIED, why, new Metadata());
    }

    private <Q, A> ServerCall.Listener<Q> refuse(
            ServerCall<Q, A> call, @Nullable Peer peer, Status status, String why, Metadata trailers) {
        security.refusals()
                .add(
                        Optional.ofNullable(peer).map(Peer::principal),
                        call.getMethodDescriptor().getFullMethodName(),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        why);
        call.close(status.withDescription(why), trailers);
        return new ServerCall.Listener<>() {};
    }

    /** A voter that waits to be added knows no voters; it learns them from the leader that adds it. */
    private boolean mayBeHeard(ByteString sender, Object message) {
        return members.names(sender)
                || members.all().isEmpty()
                || (isFromLeader(message) && !members.hasOtherLeaderThan(sender))
                || rules.decides(message);
    }

    /** Why a message is refused; empty if it may pass. */
    private String whyRefused(@Nullable RaftRpcRequestProto sender, Object message) {
        if (sender == null || !mayBeHeard(sender.getRequestorId(), message)) {
            return (sender == null
                            ? "an unknown sender"
                            : sender.getRequestorId().toStringUtf8()) + " is not a voter of this quorum";
        }
        if (!self.equals(sender.getReplyId())) {
            if (RatisIds.areOfOneNode(self.toStringUtf8(), sender.getReplyId().toStringUtf8())) {
                return "it is for voter " + sender.getReplyId().toStringUtf8()
                        + ", an earlier directory of this node, which the quorum has not replaced yet";
            }
            return "voter " + sender.getRequestorId().toStringUtf8() + " sent it to voter "
                    + sender.getReplyId().toStringUtf8() + " but this is voter " + self.toStringUtf8()
                    + ": the address of voter " + sender.getReplyId().toStringUtf8()
                    + " in controller.quorum.voters points to this process; correct that address, or the DNS entry of its host "
                    + "name";
        }
        return "";
    }

    /** Why the certificate of the connection does not allow a message of {@code sender}; empty if it does. */
    private String whyCertificateRefused(@Nullable Peer peer, ByteString sender) {
        if (peer == null) {
            return ""; // without TLS, which the listener has accepted
        }
        String problem = peer.problem();
        if (problem.isEmpty() && !peer.principal().isVoter(RatisIds.nodeId(RaftPeerId.valueOf(sender)))) {
            return "a message in the name of voter " + sender.toStringUtf8() + " came with the certificate of "
                    + peer.principal();
        }
        // The new disk of a voter needs no confirmation: its certificate could send under the old Raft id anyway.
        if (problem.isEmpty()
                && !members.names(sender)
                && members.ofNode(RatisIds.nodeId(RaftPeerId.valueOf(sender))).isEmpty()
                && !members.isConfirmed(sender)) {
            return sender.toStringUtf8()
                    + " is not a voter, as far as this voter and its bootstrap servers know; if it is one, add a running voter"
                    + " to controller.quorum.bootstrap.servers of this node";
        }
        return problem;
    }

    /**
     * Entries in the present term, or a later one, come from an elected leader. It may have become a voter while this one was away, and only
     * its entries tell so. That is believed only while this voter has no other leader.
     */
    private boolean isFromLeader(Object message) {
        return (message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto)
                && termOf(message) >= own.reached().term();
    }

    private static long termOf(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getLeaderTerm();
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return vote.getCandidateTerm();
        }
        return message instanceof InstallSnapshotRequestProto install ? install.getLeaderTerm() : 0;
    }

    /** Makes durable what the reply promises. Returns false if the disk is too slow or has failed; the leader then sends its entries again. */
    private boolean makeDurable(Object answer) {
        if (!own.takesPart()) {
            return false;
        }
        if (answer instanceof AppendEntriesReplyProto append
                && append.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
            if (!own.awaitFlushed(append.getMatchIndex())) {
                return false;
            }
            own.note();
        }
        return !(answer instanceof InstallSnapshotReplyProto) || own.noteSnapshot();
    }

    /** Passes messages from voters on. */
    private final class KnownSenders<Q, A> extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, A> call;
        private final DurableReplies<Q, A> replies;
        private final @Nullable Peer peer;
        private boolean refused;

        KnownSenders(
                ServerCall.Listener<Q> delegate,
                ServerCall<Q, A> call,
                DurableReplies<Q, A> replies,
                @Nullable Peer peer) {
            super(delegate);
            this.peer = peer;
            this.call = call;
            this.replies = replies;
        }

        @Override
        public void onMessage(Q message) {
            RaftRpcRequestProto sender = RaftHeader.of(message);
            String why = whyRefused(sender, message);
            if (why.isEmpty() && sender != null) {
                why = whyCertificateRefused(peer, sender.getRequestorId());
            }
            if (why.isEmpty() && termOf(message) - own.reached().term() > TERM_JUMP_MAX) {
                why = "its term " + termOf(message) + " is impossible; this voter is in term "
                        + own.reached().term();
            }
            if (!refused && why.isEmpty()) {
                if (message instanceof AppendEntriesRequestProto append) {
                    replies.isStaging = append.getInitializing();
                    replies.previousIndex = append.getPreviousLog().getIndex();
                    unlessClosing(() -> super.onMessage(message));
                } else {
                    super.onMessage(message);
                }
                return;
            }
            if (!refused) {
                refused = true;
                // After PERMISSION_DENIED the sender would keep a connection that leads to the wrong node.
                boolean isMisaddressed = sender != null
                        && !RatisIds.areOfOneNode(
                                self.toStringUtf8(), sender.getReplyId().toStringUtf8());
                refuse(
                        call,
                        peer,
                        isMisaddressed ? Status.NOT_FOUND : Status.PERMISSION_DENIED,
                        why,
                        rules.trailersFor(sender));
                super.onCancel();
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }
    }

    /** Waits for the disk before it replies. */
    private final class DurableReplies<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private volatile boolean isStaging;
        private volatile long previousIndex;

        DurableReplies(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        @SuppressWarnings("unchecked") // the reply keeps its type
        public void sendMessage(A reply) {
            A message = reply instanceof AppendEntriesReplyProto append ? (A) withProgress(append) : reply;
            // After an exception here, Ratis would never reply on this stream again.
            if (makeDurable(message)) {
                super.sendMessage(message);
            }
        }

        /** A voter that is being added reports only applied entries as committed, and the leader's {@code StagingGate} waits for them. */
        private AppendEntriesReplyProto withProgress(AppendEntriesReplyProto original) {
            AppendEntriesReplyProto reply = own.acknowledgeCommitted(original, previousIndex);
            return isStaging
                    ? reply.toBuilder()
                            .setFollowerCommit(Math.min(reply.getFollowerCommit(), viewIndex.getAsLong()))
                            .build()
                    : reply;
        }
    }
}
