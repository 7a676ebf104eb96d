package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that missed changes of membership votes for a candidate that its log does not name, by Raft's rules. */
@Tag("gate")
class StaleVoterTest {
    @TempDir
    Path dir;

    @Test
    void aRestartedVoterElectsTheReplacementOfAnother() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            QuorumHarness.appendMany(quorum.startAndElect(), 5);
            quorum.awaitOffset(5);
            int leader = quorum.awaitLeader().storage.identity().nodeId();
            int stale = leader % 3 + 1;
            int replaced = stale % 3 + 1;
            quorum.stop(stale);
            VoterChangeTest.add(quorum, 4);
            VoterChangeTest.remove(quorum, replaced);
            quorum.stop(replaced);
            QuorumHarness.appendMany(quorum.awaitLeader(), 5);
            quorum.awaitOffset(10);
            quorum.stop(leader);

            quorum.start(stale);

            QuorumHarness.appendMany(quorum.awaitLeader(), 5);
            quorum.awaitOffset(15);
            assertThat(quorum.node(stale).log.seats())
                    .isEqualTo(quorum.node(4).log.seats());
        }
    }

    @Test
    void aVoterThatWasCutOffElectsOneOfTwoAddedVoters() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            QuorumHarness.appendMany(quorum.startAndElect(), 5);
            quorum.awaitOffset(5);
            int leader = quorum.awaitLeader().storage.identity().nodeId();
            int stale = leader % 3 + 1;
            relays.get(stale - 1).cut();
            VoterChangeTest.add(quorum, 4);
            VoterChangeTest.add(quorum, 5);
            QuorumHarness.appendMany(quorum.awaitLeader(), 5);
            await().until(() -> quorum.node(4).log.image().nextOffset() == 10);
            quorum.stop(stale % 3 + 1);
            quorum.stop(leader);
            assertThat(quorum.node(stale).log.voters()).hasSize(3);

            relays.get(stale - 1).repair();

            QuorumHarness.appendMany(quorum.awaitLeader(), 5);
            quorum.awaitOffset(15);
        }
    }

    @Test
    void aVoterGivesOneVoteInATermAndNoneToAShorterLog() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, PATIENT)) {
            QuorumHarness.appendMany(quorum.startAndElect(), 5);
            quorum.awaitOffset(5);
            quorum.stop(2);
            await().atMost(Duration.ofSeconds(10))
                    .until(() -> quorum.node(1).log.leadership().leaderId() < 0);
            long lastTerm = quorum.node(1).log.reached().lastTerm();
            long lastIndex = quorum.node(1).log.reached().lastIndex();
            var same = TermIndexProto.newBuilder().setTerm(lastTerm).setIndex(lastIndex);
            var newer = same.clone().setIndex(lastIndex + 1);
            var longerButOlder = newer.clone().setTerm(lastTerm - 1);

            for (var end : List.of(same, longerButOlder, TermIndexProto.newBuilder())) {
                assertThatThrownBy(() -> ask(quorum, "4-a", 50, end)).hasMessageContaining("4-a is not a voter");
            }
            assertThat(quorum.node(1).log.leadership().epoch()).isLessThan(50);

            assertThat(isGranted(quorum, "4-a", 50, newer)).isTrue();
            assertThat(isGranted(quorum, "5-b", 50, newer)).isFalse();
            assertThat(isGranted(quorum, "2", 50, newer)).isFalse();
            quorum.stop(1);
            quorum.start(1);
            assertThat(isGranted(quorum, "5-b", 50, newer))
                    .as("after a restart")
                    .isFalse();
            assertThat(isGranted(quorum, "2", 50, newer)).as("after a restart").isFalse();

            assertThat(isGranted(quorum, "2", 51, newer)).isTrue();
            assertThat(isGranted(quorum, "4-a", 51, newer)).isFalse();
            assertThat(ask(quorum, "4-a", 49, newer).getTerm())
                    .as("a candidate learns the higher term")
                    .isEqualTo(51);
        }
    }

    private static boolean isGranted(QuorumHarness quorum, String candidate, long term, TermIndexProto.Builder end) {
        return ask(quorum, candidate, term, end).getServerReply().getSuccess();
    }

    private static RequestVoteReplyProto ask(
            QuorumHarness quorum, String candidate, long term, TermIndexProto.Builder end) {
        Node voter = quorum.node(1);
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", quorum.settings(1).bindPort())
                .usePlaintext()
                .build();
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setCandidateTerm(term)
                            .setCandidateLastEntry(end)
                            .setServerRequest(RaftRpcRequestProto.newBuilder()
                                    .setRequestorId(ByteString.copyFromUtf8(candidate))
                                    .setReplyId(ByteString.copyFromUtf8("1"))
                                    .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                            .setId(RatisIds.groupId(voter.storage)
                                                    .toByteString())))
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
