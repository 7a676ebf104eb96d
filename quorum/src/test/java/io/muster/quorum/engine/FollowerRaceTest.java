package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.call;
import static io.muster.quorum.wire.RatisReflection.method;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One thread of a follower loses the processor, and the messages of other voters arrive meanwhile. */
@Tag("gate")
class FollowerRaceTest {
    private final Path dir;
    private final QuorumHarness quorum;
    private final Node node;
    private final RaftServer.Division division;
    private final ScriptedLeader first;
    private final ScriptedLeader second;

    FollowerRaceTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000));
        node = quorum.start(1);
        division = node.log.division();
        first = new ScriptedLeader(quorum, 1);
        second = new ScriptedLeader(quorum, 2).as(3);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    private static LogEntryProto entry(ScriptedLeader leader, long index) {
        return leader.configuration(index, 1, 2, 3);
    }

    private static <T> Future<T> inBackground(Callable<T> call) {
        var task = new FutureTask<>(call);
        SharedThreads.BLOCKING.execute(task);
        return task;
    }

    /** Gives a message the time to overtake the stalled thread. */
    private static <T> Future<T> overtaking(Callable<T> call) throws Exception {
        Future<T> reply = inBackground(call);
        try {
            reply.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException waits) {
            // The caller judges the outcome.
        }
        return reply;
    }

    @Test
    void itDoesNotBothAcknowledgeAnEntryAndVoteForALogWithoutIt() throws Exception {
        first.append(null, 0, entry(first, 0));
        Future<Long> acknowledged;
        Future<Boolean> granted;
        try (var stall = new AppendStall(node)) {
            acknowledged = inBackground(() -> first.append(entry(first, 0), 0, entry(first, 1)));
            stall.awaitReached();
            granted = overtaking(() -> second.requestVote(entry(first, 0)));
        }

        assertThat(acknowledged.get()).isOne();
        assertThat(granted.get()).isFalse();
    }

    /** As a leader, it would lose its own entries to the stalled append. */
    @Test
    void aTransferStartsNoElectionBesideAnAppend() throws Exception {
        first.append(null, 0, entry(first, 0));
        Future<Boolean> accepted;
        try (var stall = new AppendStall(node)) {
            var plain = entry(first, 1).toBuilder().setMetadataEntry(MetadataProto.getDefaultInstance());
            var _ = inBackground(() -> first.offer(entry(first, 0), 0, plain.build()));
            stall.awaitReached();
            accepted = overtaking(() -> first.transfer(entry(first, 0)));
            assertThat(division.getInfo().getCurrentTerm()).isOne();
        }

        assertThat(accepted.get()).isTrue();
        await().until(() -> division.getInfo().getCurrentTerm() == 2);
        assertThat(division.getRaftLog().getNextIndex()).isEqualTo(2);
    }

    @Test
    void aHeartbeatCommitsNoEntryThatAnAppendIsReplacing() throws Exception {
        first.append(null, 0, entry(first, 0), entry(first, 1));
        Future<Long> replaced;
        Future<AppendEntriesReplyProto> heartbeat;
        try (var stall = new AppendStall(node)) {
            replaced = inBackground(() -> second.append(entry(first, 0), 0, entry(second, 1)));
            stall.awaitReached();
            heartbeat = overtaking(() -> new ScriptedLeader(quorum, 3).offer(entry(first, 1), 1));
        }

        assertThat(heartbeat.get().getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(replaced.get()).isOne();
        assertThat(division.getRaftLog().getLastCommittedIndex()).isZero();
    }

    @Test
    void theHeartbeatsOfItsLeaderDoNotWaitForAnAppend() throws Exception {
        first.append(null, 0, entry(first, 0));
        try (var stall = new AppendStall(node)) {
            var _ = inBackground(() -> first.offer(entry(first, 0), 0, entry(first, 1)));
            stall.awaitReached();

            assertThat(first.offer(null, 0).getResult()).isEqualTo(AppendResult.SUCCESS);
        }
    }

    @Test
    void aHeartbeatWithoutAPreviousEntryCommitsNothing() {
        first.append(null, -1, entry(first, 0));

        second.append(null, 0);

        assertThat(division.getRaftLog().getLastCommittedIndex()).isEqualTo(-1);
        assertThat(second.append(null, 0, entry(second, 0))).isZero();
    }

    /** The election of a transfer wins term 2. Before its thread goes on, the voter learns of term 3, and becomes a candidate again. */
    @Test
    void anElectionThatHasEndedMakesNoLeaderOfALaterTerm() throws Exception {
        var peer = new VoteGranter();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), quorum.settings(2).bindPort()))
                .addService(peer)
                .build()
                .start();
        try {
            first.append(null, 0, entry(first, 0));
            assertThat(first.transfer(entry(first, 0))).isTrue();
            Runnable grant = peer.grant.get(20, TimeUnit.SECONDS);
            synchronized (division) {
                grant.run();
                await().pollInSameThread().until(FollowerRaceTest::anElectionIsAboutToLead);
                Class<?> type = division.getClass();
                Class<?>[] parameters = {long.class, boolean.class, boolean.class, Object.class, AtomicBoolean.class};
                call(method(type, "changeToFollower", parameters), division, 3, true, false, "", new AtomicBoolean());
                call(method(type, "changeToCandidate", boolean.class), division, false);
            }

            await().during(Duration.ofMillis(500)).until(() -> !anElectionIsAboutToLead());
            assertThat(node.listener.heard).doesNotContain("leader 1");
        } finally {
            server.shutdownNow();
        }
    }

    private static boolean anElectionIsAboutToLead() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("changeToLeader"));
    }

    /** Grants a vote in term 2 when the test says so, and answers nothing else. */
    private static final class VoteGranter extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase {
        final CompletableFuture<Runnable> grant = new CompletableFuture<>();

        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> reply) {
            if (!request.getPreVote()) {
                grant.complete(() -> {
                    reply.onNext(RequestVoteReplyProto.newBuilder()
                            .setServerReply(RaftRpcReplyProto.newBuilder()
                                    .setRequestorId(request.getServerRequest().getRequestorId())
                                    .setReplyId(request.getServerRequest().getReplyId())
                                    .setSuccess(true))
                            .build());
                    reply.onCompleted();
                });
            }
        }
    }

    /** An append that never ends would keep the voter from campaigning. */
    @Test
    void aSnapshotDiscardsNoQueuedWrite() throws Exception {
        first.append(null, 0, entry(first, 0));
        Future<AppendEntriesReplyProto> queued;
        Future<InstallSnapshotResult> installed;
        try (var stall = new LogStatementStall("Rolled log segment from", dir.toString())) {
            queued = inBackground(() -> second.offer(entry(first, 0), 0, entry(second, 1)));
            assertThat(stall.reached.await(20, TimeUnit.SECONDS)).isTrue();
            installed = overtaking(() -> second.offerSnapshot(9, entry(second, 5), true));
        }

        assertThat(installed.get()).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertThat(queued.get().getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(second.append(entry(second, 9), 9, entry(second, 10))).isEqualTo(10);
        assertThat(node.listener.failures).isEmpty();
    }

    /** Ratis gives all chunks the same call id, so it cannot tell two transfers apart. */
    @Test
    void anAbandonedSnapshotTransferCostsOnlyARetry() throws Exception {
        first.append(null, 0, entry(first, 0));
        first.snapshot(7, entry(first, 5), false);

        second.snapshot(9, entry(first, 5), true);

        assertThat(first.offerSnapshot(7, entry(first, 5), true)).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        quorum.awaitOffset(1);
        assertThat(second.append(entry(second, 9), 9, entry(second, 10))).isEqualTo(10);
    }
}
