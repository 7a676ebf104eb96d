package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.quorum.wire.RaftHeader;
import io.muster.quorum.wire.RatisIds;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/** Sends Raft messages to voter 1 in the name of another voter, by default 2. Each call waits for the reply. */
record ScriptedLeader(QuorumHarness quorum, long term, boolean isOfAnotherCluster, int id, long logId) {
    ScriptedLeader(QuorumHarness quorum, long term) {
        this(quorum, term, false);
    }

    ScriptedLeader(QuorumHarness quorum, long term, boolean isOfAnotherCluster) {
        this(quorum, term, isOfAnotherCluster, 2, 0);
    }

    ScriptedLeader as(int voter) {
        return new ScriptedLeader(quorum, term, isOfAnotherCluster, voter, logId);
    }

    ScriptedLeader ofLog(long otherLogId) {
        return new ScriptedLeader(quorum, term, isOfAnotherCluster, id, otherLogId);
    }

    /** A configuration entry of this leader's term. */
    LogEntryProto configuration(long index, int... voters) {
        var configuration = RaftConfigurationProto.newBuilder();
        for (int id : voters) {
            configuration.addPeers(RatisIds.peer(
                            Integer.toString(id),
                            quorum.settings(1).voter(id).endpoint().toString())
                    .getRaftPeerProto());
        }
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
    }

    /** Returns the acknowledged index. The reply must report success. */
    long append(@Nullable LogEntryProto previous, long commit, LogEntryProto... entries) {
        var reply = offer(previous, commit, entries);
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        return reply.getMatchIndex();
    }

    /** Whether the vote is granted. */
    boolean requestVote(LogEntryProto last) {
        var request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header())
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndex.valueOf(last).toProto());
        return ask(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), request.build())
                .getServerReply()
                .getSuccess();
    }

    /** Whether voter 1 agrees to take over. */
    boolean transfer(LogEntryProto last) {
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderLastEntry(TermIndex.valueOf(last).toProto());
        return ask(RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod(), request.build())
                .getServerReply()
                .getSuccess();
    }

    /** Like {@link #append}, but accepts any result. */
    AppendEntriesReplyProto offer(@Nullable LogEntryProto previous, long commit, LogEntryProto... entries) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(commit)
                .addAllEntries(List.of(entries));
        if (previous != null) {
            request.setPreviousLog(TermIndex.valueOf(previous).toProto());
        }
        return send(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), request.build());
    }

    /** Sends the first chunk of a snapshot whose next offset is 1. */
    void snapshot(long index, LogEntryProto configuration, boolean isComplete) throws Exception {
        assertThat(offerSnapshot(index, configuration, isComplete)).isEqualTo(InstallSnapshotResult.SUCCESS);
    }

    /** Like {@link #snapshot}, but accepts any result. */
    InstallSnapshotResult offerSnapshot(long index, LogEntryProto configuration, boolean isComplete) throws Exception {
        return offerSnapshot(TermIndex.valueOf(term, index), configuration, isComplete);
    }

    InstallSnapshotResult offerSnapshot(TermIndex last, LogEntryProto configuration, boolean isComplete)
            throws Exception {
        byte[] bytes = QuorumHarness.bytes(MetadataImage.EMPTY
                .apply(QuorumHarness.batchAt(0, last.getTerm(), QuorumHarness.cluster()))
                .after());
        var file = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot." + last.getTerm() + "_" + last.getIndex())
                .setTotalSize(bytes.length)
                .setFileDigest(
                        ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(bytes)))
                .setData(ByteString.copyFrom(bytes))
                .setDone(true);
        var chunk = InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                .setRequestId(StorageIdentity.randomUuid())
                .setTermIndex(last.toProto())
                .addFileChunks(file)
                .setDone(isComplete);
        var request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setSnapshotChunk(chunk)
                .setLastRaftConfigurationLogEntryProto(configuration);
        return send(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), request.build())
                .getResult();
    }

    private RaftRpcRequestProto header() {
        RaftGroupId group = isOfAnotherCluster ? RaftGroupId.randomId() : RatisIds.groupId(quorum.node(1).storage);
        return RaftHeader.withLogId(
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(Integer.toString(id)))
                        .setReplyId(ByteString.copyFromUtf8("1"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
                        .build(),
                logId);
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", quorum.settings(1).bindPort())
                .usePlaintext()
                .build();
    }

    private <Q, A> A ask(MethodDescriptor<Q, A> method, Q request) {
        ManagedChannel channel = connect();
        try {
            return ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS), request);
        } finally {
            channel.shutdownNow();
        }
    }

    private <Q, A> A send(MethodDescriptor<Q, A> method, Q request) {
        ManagedChannel channel = connect();
        try {
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
            call.write(request);
            return call.read();
        } catch (InterruptedException | StatusException e) {
            throw new AssertionError("no reply", e);
        } finally {
            channel.shutdownNow();
        }
    }
}
