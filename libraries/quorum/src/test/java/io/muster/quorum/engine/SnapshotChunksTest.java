package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;

class SnapshotChunksTest {
    private final List<Object> sent = new ArrayList<>();

    @Test
    void aChunkIsSentOnlyAfterRatisHasNotedIt() {
        var call = new SnapshotChunks()
                .interceptCall(
                        RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT, new Noting());

        call.sendMessage(chunk(1));
        assertThat(sent).isEmpty();
        call.sendMessage(chunk(2));
        assertThat(sent).containsExactly(chunk(1));
        call.halfClose();
        assertThat(sent).containsExactly(chunk(1), chunk(2), "end");
    }

    private static InstallSnapshotRequestProto chunk(int index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestIndex(index))
                .build();
    }

    private final class Noting extends Channel {
        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<A> listener, Metadata headers) {}

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {
                    sent.add("end");
                }

                @Override
                public void sendMessage(Q message) {
                    sent.add(message);
                }
            };
        }

        @Override
        public String authority() {
            return "a test";
        }
    }
}
