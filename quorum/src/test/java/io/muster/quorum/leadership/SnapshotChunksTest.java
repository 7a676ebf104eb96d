package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class SnapshotChunksTest {
    private final List<Object> sent = new CopyOnWriteArrayList<>();
    private final List<ClientCall.Listener<?>> listeners = new ArrayList<>();

    @Test
    void aChunkIsSentOnlyAfterRatisHasNotedIt() {
        var call = callOfASender();

        call.sendMessage(chunk(1));
        assertThat(sent).isEmpty();
        call.sendMessage(chunk(2));
        assertThat(sent).containsExactly(chunk(1));
        call.halfClose();
        assertThat(sent).containsExactly(chunk(1), chunk(2), "end");
    }

    @Test
    void theSenderWaitsForRepliesButNotOnceTheCallHasFailed() {
        var call = callOfASender();
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        var sender = new FutureTask<>(() -> IntStream.range(0, 100).forEach(i -> call.sendMessage(chunk(i))), true);
        Thread thread = new Thread(sender);
        thread.start();
        await().until(() -> sent.size() == SnapshotChunks.IN_FLIGHT && thread.getState() == Thread.State.WAITING);

        listeners.get(0).onMessage(null);
        await().until(() -> sent.size() == SnapshotChunks.IN_FLIGHT + 1);
        listeners.get(0).onClose(Status.UNAVAILABLE, new Metadata());

        assertThatThrownBy(() -> sender.get(10, TimeUnit.SECONDS)).hasMessageContaining("the call has ended");
        assertThat(sent).hasSize(SnapshotChunks.IN_FLIGHT + 1);
    }

    @Test
    void theCallsOfOtherThreadsAreLeftAlone() {
        call().sendMessage(chunk(1));

        assertThat(sent).containsExactly(chunk(1));
    }

    private ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> callOfASender() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            SnapshotChunks.applyToThisThread();
                            return call();
                        },
                        task -> new Thread(task).start())
                .join();
    }

    private ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call() {
        return new SnapshotChunks()
                .interceptCall(
                        RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), CallOptions.DEFAULT, new Noting());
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
                public void start(Listener<A> listener, Metadata headers) {
                    listeners.add(listener);
                }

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
