package io.muster.quorum.durability;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.quorum.engine.QuorumHarness;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may say what on the quorum listener, and that a vote is on disk before it is known. */
@Tag("gate")
class QuorumGuardTest {
    @TempDir
    Path dir;

    @Test
    void strangersAndAdministrationAreRefusedAndChangeNothing() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.start(1);
            quorum.awaitLeader();
            long epoch = node.log.leadership().epoch();
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", quorum.settings(1).bindPort())
                    .usePlaintext()
                    .build();
            try {
                var admin = AdminProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
                assertThatThrownBy(() -> admin.groupList(GroupListRequestProto.getDefaultInstance()))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageContaining("PERMISSION_DENIED");
                var raft =
                        RaftServerProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
                assertThatThrownBy(() -> raft.requestVote(vote(node, "9", false)))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageContaining("9 is not a voter of this quorum");
                var misaddressed = vote(node, "9", false).toBuilder();
                misaddressed.getServerRequestBuilder().setReplyId(ByteString.copyFromUtf8("8"));
                assertThatThrownBy(() -> raft.requestVote(misaddressed.build()))
                        .as("the status that makes a sender reconnect")
                        .hasMessageStartingWith("NOT_FOUND");
            } finally {
                channel.shutdownNow();
            }
            assertThat(node.log.leadership().epoch()).isEqualTo(epoch);
            assertThat(node.log.leadership().isLocal()).isTrue();
            QuorumHarness.appendMany(node, 3);
        }
    }

    @Test
    void aFollowerClosesWithoutAnErrorWhileAppendsArrive() throws Exception {
        Logger ratis = (Logger) RaftServer.Division.LOG;
        var errors = new ListAppender<ILoggingEvent>();
        errors.start();
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 3);
            ratis.addAppender(errors);
            ratis.setLevel(Level.ERROR);

            int follower = leader == quorum.node(1) ? 2 : 1;
            for (int round = 0; round < 8; round++) { // an append meets the close only now and then
                CompletableFuture<Void> closed = CompletableFuture.runAsync(quorum.node(follower).log::close);
                while (!closed.isDone()) {
                    QuorumHarness.appendMany(leader, 10);
                }
                closed.get();
                quorum.stop(follower);
                quorum.start(follower);
                quorum.awaitOffset(leader.log.image().nextOffset());
            }

            assertThat(errors.list).isEmpty();
        } finally {
            ratis.setLevel(null);
            ratis.detachAppender(errors);
        }
    }

    @Test
    void strangerThatCallsItselfLeaderIsRefusedWhileThereIsOne() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.start(1);
            quorum.awaitLeader();
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", quorum.settings(1).bindPort())
                    .usePlaintext()
                    .build();
            try {
                var append = AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(1000)
                        .setServerRequest(vote(node, "9", false).getServerRequest());
                assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                                channel,
                                RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                                CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                                append.build()))
                        .hasMessageContaining("9 is not a voter of this quorum");
            } finally {
                channel.shutdownNow();
            }
            assertThat(node.log.leadership().epoch()).isLessThan(1000);
        }
    }

    @Test
    @Tag("trust-7")
    void candidateMakesItsOwnVoteDurableBeforeItAsksOthers() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings)) {
            Node candidate = quorum.start(1);
            var peer = new PreVoteGranter();
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), quorum.settings(2).bindPort()))
                    .addService(peer)
                    .build()
                    .start();
            try {
                long term = peer.firstVoteTerm.get(20, TimeUnit.SECONDS);

                // The mark is written after the directory fsync. The candidate has replied to nobody, so only its vote
                // can have caused one.
                CommittedMark.Content mark = CommittedMark.read(candidate.storage.committedMark());
                assertThat(mark.reached().term()).isGreaterThanOrEqualTo(term);
                assertThat(mark.voted()).isTrue();
            } finally {
                server.shutdownNow();
            }
        }
    }

    /** A voter that grants pre-votes and leaves real vote requests unanswered. */
    private static final class PreVoteGranter extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
        final CompletableFuture<Long> firstVoteTerm = new CompletableFuture<>();

        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
            if (!request.getPreVote()) {
                firstVoteTerm.complete(request.getCandidateTerm());
                return;
            }
            reply.onNext(RequestVoteReplyProto.newBuilder()
                    .setServerReply(RaftRpcReplyProto.newBuilder()
                            .setRequestorId(request.getServerRequest().getRequestorId())
                            .setReplyId(request.getServerRequest().getReplyId())
                            .setSuccess(true))
                    .build());
            reply.onCompleted();
        }
    }

    /** A name that leads to the wrong process must not let it acknowledge for two. */
    @Test
    @Tag("trust-6")
    void messageForAnotherVoterIsRefused() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.start(1);
            quorum.awaitLeader();
            long epoch = node.log.leadership().epoch();
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", quorum.settings(1).bindPort())
                    .usePlaintext()
                    .build();
            try {
                var raft =
                        RaftServerProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
                RequestVoteRequestProto own = vote(node, "1", false);
                RequestVoteRequestProto forTwo = own.toBuilder()
                        .setServerRequest(own.getServerRequest().toBuilder().setReplyId(ByteString.copyFromUtf8("2")))
                        .build();
                assertThatThrownBy(() -> raft.requestVote(forTwo))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageContaining("sent it to voter 2 but this is voter 1");
            } finally {
                channel.shutdownNow();
            }
            assertThat(node.log.leadership().epoch()).isEqualTo(epoch);
        }
    }

    /** Five voters, three addresses of which lead to one process: a leader must not commit with two disks. */
    @Test
    @Tag("trust-6")
    void twoAddressesThatLeadToOneProcessAcknowledgeNothingOnAMinority() throws Exception {
        try (var quorum = new QuorumHarness(dir, 5, settings -> settings, List.of(3, 4), 5)) {
            quorum.start(1);
            quorum.start(5);
            // Of five voters two run, and the addresses of 3 and 4 lead to 5: that is no majority of disks.
            await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(10)).until(quorum::hasNoLeader);
        }
    }

    @Test
    void followersTermIsOnItsDiskAndInItsMark() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 3);
            quorum.awaitOffset(3);
            for (Node node : quorum.nodes()) {
                CommittedMark.Content content = CommittedMark.read(node.storage.committedMark());
                assertThat(content.reached().term()).isEqualTo(leader.listener.leadingEpoch);
                assertThat(content.reached().lastIndex()).isGreaterThanOrEqualTo(3);
            }
        }
    }

    private static RequestVoteRequestProto vote(Node node, String sender, boolean preVote) {
        ByteString group = RatisIds.groupId(node.storage).toByteString();
        return RequestVoteRequestProto.newBuilder()
                .setPreVote(preVote)
                .setCandidateTerm(1000)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(1000).setIndex(1000))
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(sender))
                        .setReplyId(ByteString.copyFromUtf8("1"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group)))
                .build();
    }
}
