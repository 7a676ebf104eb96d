package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.wire.RatisIds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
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
@Tag("gate")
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

            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        QuorumHarness.appendMany(leader, 1); // a leader with brokers is never idle
                        return change.isDone();
                    });
            assertThatThrownBy(change::join).hasMessageContaining("did not catch up");
            assertThat(leader.log.seats()).isEqualTo(before);
            Files.move(aside, evicted);
            VoterChangeTest.changeAtTheLeader(quorum, now -> next);
            quorum.awaitOffset(leader.log.image().nextOffset());
            await().until(added.log::isMember);
        }
    }

    @Test
    void aFailedAdditionDoesNotEndReplicationToAVoterWhoseAppenderWasRestarted() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 1);
            restartAnAppender(leader);
            List<VoterSeat> before = leader.log.seats();
            List<VoterSeat> next = new ArrayList<>(before);
            next.add(new VoterSeat(RatisIds.newcomer(4), 4, "127.0.0.1:" + QuorumHarness.freePort()));

            var change = leader.log.changeVoters(before, next).toCompletableFuture();
            assertThatThrownBy(() -> change.get(30, TimeUnit.SECONDS)).hasMessageContaining("did not catch up");

            QuorumHarness.appendMany(leader, 1);
            quorum.awaitOffset(leader.log.image().nextOffset());
        }
    }

    @Test
    void aRestartedAppenderSendsTheEntriesThatItsVoterLacks() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            int id = leader.storage.identity().nodeId() % 3 + 1;
            quorum.stop(id);
            QuorumHarness.appendMany(leader, 50);
            leader.log.takeSnapshot().toCompletableFuture().get();
            restartAnAppender(leader);
            restartAnAppender(leader);
            QuorumHarness.appendMany(leader, 1);

            Node returned = quorum.start(id);

            quorum.awaitOffset(leader.log.image().nextOffset());
            assertThat(RaftFiles.snapshots(returned.storage.raftDirectory())).isEmpty();
        }
    }

    @Test
    void aVoterBehindAnUnreadableSegmentGetsASnapshot() throws Exception {
        try (var quorum = new QuorumHarness(
                dir,
                3,
                settings -> QuorumHarness.PATIENT
                        .apply(settings)
                        .withSegmentBytes(64 << 10)
                        .withSnapshots(100_000, 100_000))) {
            Node leader = quorum.startAndElect();
            int id = leader.storage.identity().nodeId() % 3 + 1;
            quorum.stop(id);
            for (int i = 0; i < 60; i++) {
                QuorumHarness.appendMany(leader, 50);
            }
            long end = leader.log.image().nextOffset();
            List<Integer> others = List.of(id % 3 + 1, (id + 1) % 3 + 1);
            for (int other : others) {
                await().until(() -> quorum.node(other).log.image().nextOffset() == end);
                quorum.node(other).log.takeSnapshot().toCompletableFuture().get();
            }
            others.forEach(quorum::stop); // evicts the segments from the cache
            for (int other : others) {
                Files.delete(firstSegment(quorum.start(other)));
            }
            quorum.awaitLeader();

            quorum.start(id);

            quorum.awaitOffset(end);
        }
    }

    /** The oldest one, as Ratis does after an exception in the appender's thread. */
    private static void restartAnAppender(Node leader) {
        LeaderParts.state(leader).restart(LeaderParts.appenders(leader).getFirst());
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

            assertThat(send(quorum, AppendEntriesRequestProto.newBuilder())).isEqualTo(AppendResult.SUCCESS);
            var afterAGap = AppendEntriesRequestProto.newBuilder()
                    .setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(6))
                    .addEntries(adding(quorum, 7));
            assertThat(send(quorum, afterAGap)).isEqualTo(AppendResult.INCONSISTENCY);

            await().during(Duration.ofSeconds(2)).until(added.listener.failures::isEmpty);
            quorum.start(1);
            VoterChangeTest.changeAtTheLeader(
                    quorum, leader -> List.of(leader.log.seats().get(0), quorum.seat(2)));
            await().until(added.log::isMember);
        }
    }

    @Test
    void aVoterWhoseLogNamesItCampaignsAlthoughTheLeaderStillCallsItInitializing() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Relay oldLeader = quorum.relayTo(1);
            quorum.startNewcomer(2);

            var append =
                    AppendEntriesRequestProto.newBuilder().setInitializing(true).addEntries(adding(quorum, 0));
            assertThat(send(quorum, append)).isEqualTo(AppendResult.SUCCESS);

            await().until(() -> quorum.node(2).log.leadership().leaderId() < 0 && oldLeader.accepted() > 0);
        }
    }

    @Test
    void theNewestConfigurationSurvivesARepeatedAppendAndATruncation() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT)) {
            Node added = quorum.startNewcomer(2);
            var first = AppendEntriesRequestProto.newBuilder().addEntries(adding(quorum, 0));
            assertThat(send(quorum, first.clone().addEntries(adding(quorum, 1))))
                    .isEqualTo(AppendResult.SUCCESS);

            assertThat(send(quorum, first)).isEqualTo(AppendResult.SUCCESS);
            await("after the repeated append")
                    .until(() -> added.log.newestVoters().since() == 1);

            var replacing = first.setLeaderTerm(2)
                    .addEntries(adding(quorum, 1).setTerm(2))
                    .addEntries(adding(quorum, 2).setTerm(2));
            assertThat(send(quorum, replacing)).isEqualTo(AppendResult.SUCCESS);
            await("after the truncation").until(() -> added.log.newestVoters().since() == 2);
        }
    }

    /** A configuration of voter 1 and the new voter 2. */
    private static LogEntryProto.Builder adding(QuorumHarness quorum, long index) {
        VoterSeat added = quorum.seat(2);
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RatisIds.peers(quorum.settings(1).voters())
                                .get(0)
                                .getRaftPeerProto())
                        .addPeers(
                                RatisIds.peer(added.raftId(), added.endpoint()).getRaftPeerProto()));
    }

    /** Sends an append to node 2 in the name of voter 1. */
    private static AppendResult send(QuorumHarness quorum, AppendEntriesRequestProto.Builder append) throws Exception {
        VoterSeat seat = quorum.seat(2);
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(seat.endpoint()).usePlaintext().build();
        try {
            var header = RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8("1"))
                    .setReplyId(ByteString.copyFromUtf8(seat.raftId()))
                    .setRaftGroupId(RaftGroupIdProto.newBuilder()
                            .setId(RatisIds.groupId(quorum.node(2).storage).toByteString()));
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel,
                    RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS));
            call.write(append.setLeaderTerm(Math.max(1, append.getLeaderTerm()))
                    .setLeaderCommit(-1)
                    .setServerRequest(header)
                    .build());
            return call.read().getResult();
        } finally {
            channel.shutdownNow();
        }
    }
}
