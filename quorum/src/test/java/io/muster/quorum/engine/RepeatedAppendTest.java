package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.VoterPosition;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader sends entries again, with more behind them, while the follower still writes the first ones. Found by CrashPointsIT. */
@Tag("gate")
class RepeatedAppendTest {
    private static final long TERM = 5;

    private final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();

    @Test
    void aFollowerHoldsAllThatItAcknowledges(@TempDir Path dir) throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000))) {
            Node follower = quorum.start(1);
            ManagedChannel channel = connect(quorum);
            try {
                var leader = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new Replies());
                for (long first = 0; first < 160; first += 8) {
                    leader.onNext(append(follower, TERM, first, 2));
                    leader.onNext(append(follower, TERM, first, 8));

                    assertThat(acknowledged()).isEqualTo(first + 1);
                    assertThat(acknowledged()).isEqualTo(first + 7);
                    assertThat(follower.log.reached().lastIndex())
                            .as("on its disk")
                            .isEqualTo(first + 7);
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void replacingEntriesAreNotAcknowledgedWhileTheTruncationIsInProgress(@TempDir Path dir) throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000))) {
            Node follower = quorum.start(1);
            ManagedChannel channel = connect(quorum);
            try {
                var first = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new Replies());
                var second = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(new Replies());
                first.onNext(append(follower, TERM, 0, 8));
                assertThat(acknowledged()).isEqualTo(7);
                AppendEntriesRequestProto replacing = append(follower, TERM + 1, 4, 2);

                try (var stall = LogStatementStall.inTruncation(dir)) {
                    first.onNext(replacing);
                    assertThat(stall.reached.await(30, TimeUnit.SECONDS)).isTrue();
                    second.onNext(replacing);

                    assertThat(replies.poll(2, TimeUnit.SECONDS)).isNull();
                    assertThat(ByteBuffer.wrap(Files.readAllBytes(follower.storage.committedMark()))
                                    .getLong(2 * Long.BYTES))
                            .as("the last index in the mark")
                            .isEqualTo(3);
                    assertThat(follower.log.reached())
                            .as("it reports the end from before the truncation")
                            .isEqualTo(new VoterPosition(TERM + 1, TERM, 7));
                }

                assertThat(acknowledged()).isEqualTo(5);
                second.onNext(append(follower, TERM + 1, 4, 3));
                await("a reply on the stream whose reply was withheld")
                        .pollInSameThread()
                        .atMost(30, TimeUnit.SECONDS)
                        .until(() -> acknowledged() == 6);
                assertThat(follower.log.reached().lastIndex()).isEqualTo(6);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static ManagedChannel connect(QuorumHarness quorum) {
        return NettyChannelBuilder.forAddress("127.0.0.1", quorum.settings(1).bindPort())
                .usePlaintext()
                .build();
    }

    private long acknowledged() throws InterruptedException {
        return Objects.requireNonNull(replies.poll(30, TimeUnit.SECONDS), "no reply")
                .getMatchIndex();
    }

    private static AppendEntriesRequestProto append(Node to, long term, long first, int count) {
        var request = AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setCallId(first + count)
                        .setRequestorId(ByteString.copyFromUtf8("2"))
                        .setReplyId(ByteString.copyFromUtf8("1"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.groupId(to.storage).toByteString())));
        if (first > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(first - 1));
        }
        for (int i = 0; i < count; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(first + i)
                    .setMetadataEntry(MetadataProto.getDefaultInstance()));
        }
        return request.build();
    }

    private final class Replies implements StreamObserver<AppendEntriesReplyProto> {
        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            replies.add(reply);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
