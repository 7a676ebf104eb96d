package io.muster.quorum.durability;

import io.muster.metadata.image.MetadataImage;
import io.muster.quorum.wire.RaftHeader;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Hands the messages of other voters to Ratis, each under the {@link StepLock}. Only pre-votes and the heartbeats of a known term pass
 * without it: they change neither the term nor the entries, and must not wait for a disk. Thread-safe.
 */
public final class RaftSteps implements ServerInterceptor {
    private final MembershipRules rules;
    private final StepLock steps;
    private final OwnProgress own;
    private final Supplier<MetadataImage> image;

    /** The term after the last message of a leader. No append of an earlier term is in progress, or can begin. */
    private volatile long knownTerm = -1;

    public RaftSteps(MembershipRules rules, OwnProgress own, Supplier<MetadataImage> image) {
        this.image = image;
        this.rules = rules;
        this.steps = rules.steps();
        this.own = own;
    }

    private void onAppend(AppendEntriesRequestProto append, Consumer<Object> ratis) {
        if (!mayFollow(append.getServerRequest(), () -> CommittedEntries.contradictedBy(append, rules.division()))) {
            return;
        }
        if (append.getEntriesCount() > 0) {
            follow(() -> {
                // If the entries began a segment, Ratis would close the division on a missing file.
                if (own.checkFiles() && own.beforeAppend(append)) {
                    rules.receive(append, ratis);
                }
            });
        } else if (append.getLeaderTerm() > knownTerm) {
            follow(() -> ratis.accept(append));
        } else {
            ratis.accept(append);
        }
    }

    private void onChunk(InstallSnapshotRequestProto chunk, Consumer<Object> ratis) {
        if (mayFollow(chunk.getServerRequest(), () -> CommittedEntries.contradictedBy(chunk, rules.division()))) {
            follow(() -> rules.receive(chunk, ratis));
        }
    }

    /** False if the message is of another log, or if this voter has left the quorum, perhaps because the message contradicts what it has committed. */
    private boolean mayFollow(RaftRpcRequestProto header, Supplier<Optional<TermIndex>> contradiction) {
        MetadataImage applied = image.get();
        OptionalLong logId = RaftHeader.logId(header);
        if (logId.orElse(0) != 0 && applied.isOfOtherLog(logId.getAsLong())) { // 0 until the sender has applied a batch
            return false;
        }
        if (!own.isHalted()
                && own.hasStarted()
                && rules.isOfThisGroup(header)
                && logId.equals(OptionalLong.of(applied.logId()))) {
            contradiction
                    .get()
                    .ifPresent(entry ->
                            own.diverged("Leader " + header.getRequestorId().toStringUtf8() + " has term "
                                    + entry.getTerm() + " at Raft index " + entry.getIndex() + "."));
        }
        return !own.isHalted();
    }

    private void follow(Runnable message) {
        steps.run(() -> {
            message.run();
            knownTerm = own.reached().term();
        });
    }

    /** Without a previous entry, Ratis would commit one entry more than the message has, although it has not compared that one. */
    private static AppendEntriesRequestProto committingOnlyCompared(AppendEntriesRequestProto append) {
        long last = append.getEntriesCount() - 1L;
        return append.hasPreviousLog() || append.getLeaderCommit() <= last
                ? append
                : append.toBuilder().setLeaderCommit(last).build();
    }

    @Override
    @SuppressWarnings("unchecked") // each request and reply has the type of its call
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private @Nullable Q request;

            @Override
            public void onMessage(Q message) {
                Consumer<Object> ratis = checked -> super.onMessage((Q) checked);
                switch (message) {
                    case AppendEntriesRequestProto append -> onAppend(committingOnlyCompared(append), ratis);
                    case InstallSnapshotRequestProto chunk -> onChunk(chunk, ratis);
                    default -> {
                        request = message;
                        super.onMessage(message);
                    }
                }
            }

            /** Ratis handles a call with a single request here. */
            @Override
            public void onHalfClose() {
                switch (request) {
                    case RequestVoteRequestProto vote when vote.getPreVote() -> answer(vote);
                    case RequestVoteRequestProto vote -> steps.run(() -> answer(vote));
                    case StartLeaderElectionRequestProto _ -> steps.run(() -> rules.succeed(super::onHalfClose));
                    case null, default -> super.onHalfClose();
                }
            }

            private void answer(RequestVoteRequestProto vote) {
                RequestVoteReplyProto reply = rules.decides(vote) ? rules.answer(vote) : null;
                if (reply == null) {
                    super.onHalfClose();
                } else {
                    call.sendHeaders(new Metadata());
                    call.sendMessage((A) reply);
                    call.close(Status.OK, new Metadata());
                }
            }
        };
    }
}
