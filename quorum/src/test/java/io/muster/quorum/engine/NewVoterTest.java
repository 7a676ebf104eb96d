package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults while a new voter catches up. */
@Tag("slow")
class NewVoterTest {
    @TempDir
    Path dir;

    @Test
    void aVoterIsNotAddedIfTheLeaderFailsToSendItTheLog() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings.withSegmentBytes(64 << 10))) {
            Node leader = quorum.start(1);
            quorum.awaitLeader();
            for (int i = 0; i < 60; i++) {
                QuorumHarness.appendMany(leader, 50);
            }
            Path evicted = firstSegment(leader);
            Path aside = Files.move(evicted, dir.resolve("aside"));
            Node added = quorum.startNewcomer(2);
            List<VoterSeat> before = leader.log.seats();
            List<VoterSeat> next = List.of(before.get(0), quorum.seat(2));

            var change = leader.log.changeVoters(before, next).toCompletableFuture();

            assertThatThrownBy(() -> change.get(30, TimeUnit.SECONDS)).hasMessageContaining("did not catch up");
            assertThat(leader.log.seats()).isEqualTo(before);
            Files.move(aside, evicted);
            VoterChangeTest.changeAtTheLeader(quorum, now -> next);
            quorum.awaitOffset(3000);
            assertThat(added.log.isMember()).isTrue();
        }
    }

    private static Path firstSegment(Node node) throws Exception {
        try (Stream<Path> files = Files.walk(node.storage.raftDirectory())) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_0-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void aVoterSurvivesTheLossOfTheLeaderBeforeItsLogNamesIt() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node added = quorum.startNewcomer(2);

            sendHeartbeatAsToAMember(added, quorum.seat(2));

            await().during(Duration.ofSeconds(2)).until(added.listener.failures::isEmpty);
            quorum.start(1);
            VoterChangeTest.changeAtTheLeader(
                    quorum, leader -> List.of(leader.log.seats().get(0), quorum.seat(2)));
            await().until(added.log::isMember);
        }
    }

    private static void sendHeartbeatAsToAMember(Node node, VoterSeat seat) throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(seat.endpoint()).usePlaintext().build();
        try {
            var header = RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8("1"))
                    .setReplyId(ByteString.copyFromUtf8(seat.raftId()))
                    .setRaftGroupId(RaftGroupIdProto.newBuilder()
                            .setId(RatisIds.groupId(node.storage).toByteString()));
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel,
                    RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS));
            call.write(AppendEntriesRequestProto.newBuilder()
                    .setLeaderTerm(1)
                    .setLeaderCommit(-1)
                    .setServerRequest(header)
                    .build());
            assertThat(call.read().getServerReply().getSuccess()).isTrue();
        } finally {
            channel.shutdownNow();
        }
    }
}
