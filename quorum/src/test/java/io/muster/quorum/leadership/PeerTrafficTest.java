package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a voter has hung up, by the connections through which it spoke. */
class PeerTrafficTest {
    private static final long RECONNECT_NS = 50;
    private static final long SILENCE_NS_MAX = 1000;
    private static final ByteString LEADER = ByteString.copyFromUtf8("1");

    private long now = 1_000_000;
    private final PeerTraffic traffic = new PeerTraffic(RECONNECT_NS, SILENCE_NS_MAX, () -> now);

    private Attributes connect() {
        return traffic.transportReady(Attributes.EMPTY);
    }

    private ServerCall.Listener<AppendEntriesRequestProto> stream(Attributes connection) {
        return traffic.interceptCall(
                new Call(connection), new Metadata(), (call, headers) -> new ServerCall.Listener<>() {});
    }

    private static void append(ServerCall.Listener<AppendEntriesRequestProto> stream) {
        stream.onMessage(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(LEADER))
                .build());
    }

    @Test
    void aClosedConnectionIsASignIfTheLeaderDoesNotReconnect() {
        Attributes connection = connect();
        append(stream(connection));
        now += 10;
        traffic.transportTerminated(connection);
        assertThat(traffic.hasHungUp(LEADER)).as("it may still reconnect").isFalse();
        assertThat(traffic.silenceLeftNs(LEADER)).isEqualTo(RECONNECT_NS);
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isTrue();
        assertThat(traffic.lastHeardNs(LEADER)).hasValue(now - RECONNECT_NS - 10);
    }

    @Test
    void silenceIsNoSignWhileTheConnectionStands() {
        append(stream(connect()));
        now += 100 * RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
    }

    @Test
    void streamThatEndsIsNoSignWhileItsConnectionStands() {
        var stream = stream(connect());
        append(stream);
        stream.onCancel();
        now += 2 * RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
    }

    @Test
    void everyConnectionThroughWhichItSpokeMustHaveEnded() {
        Attributes entries = connect();
        Attributes heartbeats = connect();
        append(stream(entries));
        append(stream(heartbeats));
        traffic.transportTerminated(entries);
        now += 2 * RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
        traffic.transportTerminated(heartbeats);
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isTrue();
    }

    @Test
    void leaderThatSpeaksAgainHasNotHungUp() {
        Attributes connection = connect();
        append(stream(connection));
        traffic.transportTerminated(connection);
        now += 2 * RECONNECT_NS;
        append(stream(connect()));
        now += 2 * RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
    }

    @Test
    void whatIsReadAfterTheEndBeginsTheSilenceAnew() {
        Attributes connection = connect();
        var stream = stream(connection);
        append(stream);
        traffic.transportTerminated(connection);
        now += 2 * RECONNECT_NS;
        append(stream);
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isTrue();
    }

    @Test
    void connectionThatThisHostGaveUpIsNoSign() {
        Attributes connection = connect();
        append(stream(connection));
        now += SILENCE_NS_MAX + 1;
        traffic.transportTerminated(connection);
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void connectionThatWasReplacedDuringAPauseOfThisProcessIsNoSign(int timeouts) {
        Attributes old = connect();
        append(stream(old));
        now += timeouts * SILENCE_NS_MAX;
        append(stream(old)); // it waited in the socket
        traffic.transportTerminated(old);
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();

        Attributes replacement = connect();
        for (long ns = 0; ns < SILENCE_NS_MAX; ns += RECONNECT_NS) {
            now += RECONNECT_NS;
            append(stream(replacement));
        }
        traffic.transportTerminated(replacement);
        now += RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).as("later it is a sign again").isTrue();
    }

    @Test
    void voterThatNeverSpokeHasNotHungUp() {
        traffic.transportTerminated(connect());
        now += 2 * RECONNECT_NS;
        assertThat(traffic.hasHungUp(LEADER)).isFalse();
        assertThat(traffic.lastHeardNs(LEADER)).isEmpty();
    }

    private static final class Call extends ServerCall<AppendEntriesRequestProto, Object> {
        private final Attributes attributes;

        Call(Attributes attributes) {
            this.attributes = attributes;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Object message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<AppendEntriesRequestProto, Object> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }
}
