package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that are in progress when their client closes, and calls of an open client that must not be told that it is closed. */
@Timeout(50)
class ClosingAdminTest {
    private final CompletableFuture<Boolean> deleted = new CompletableFuture<>();
    private final Server node = serve();
    private final MusterAdmin admin = connect();

    private MusterAdmin connect() {
        return MusterAdmin.connect("127.0.0.1:" + node.getPort());
    }

    @AfterEach
    void stop() throws InterruptedException {
        admin.close();
        node.shutdownNow().awaitTermination();
    }

    @Test
    void aStreamWhoseConsumerIsBusyDuringTheCloseFailsWithAMusterException() {
        CompletableFuture<Boolean> consuming = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        CompletionStage<?> history = admin.readHistory(ReadHistoryRequest.getDefaultInstance(), piece -> {
            consuming.complete(true);
            closed.join();
        });
        consuming.join();

        admin.close();
        closed.complete(true);

        assertThatThrownBy(() -> Answers.await(history)).isInstanceOf(MusterException.class);
    }

    @Test
    void anInterruptedChangeAndItsRetrySayThatItMayHaveBeenApplied() {
        DeleteResourceRequest request = DeleteResourceRequest.newBuilder()
                .setName("orders")
                .setOptions(ChangeOptions.newBuilder().setRequestId("mine"))
                .build();
        CompletionStage<?> first = admin.deleteResource(request);
        deleted.join();

        admin.close();

        assertThatThrownBy(() -> Answers.await(first))
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME));
        assertThatThrownBy(() -> Answers.await(admin.deleteResource(request)))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("An earlier attempt may have been applied");
    }

    @Test
    void anOpenClientPassesOnTheRejectionsOfTheApplication() {
        RejectedExecutionException full = new RejectedExecutionException("the application's queue is full");
        connect().close(); // another client of this JVM

        assertThatThrownBy(() -> Answers.await(admin.readHistory(ReadHistoryRequest.getDefaultInstance(), piece -> {
                    throw full;
                })))
                .isSameAs(full);
        assertThatThrownBy(() -> Answers.await(admin.describeQuorum().thenApplyAsync(reply -> reply, task -> {
                    throw full;
                })))
                .isSameAs(full);
        List<CompletionStage<?>> burst = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            burst.add(admin.describeQuorum());
        }
        burst.forEach(Answers::await);
    }

    private Server serve() {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(new OnlyController())
                    .addService(new Admin())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static final class OnlyController extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
            out.onNext(DescribeNodeReply.newBuilder()
                    .setNodeId(1)
                    .setControllerId(1)
                    .build());
            out.onCompleted();
        }
    }

    private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> out) {
            out.onNext(DescribeQuorumReply.getDefaultInstance());
            out.onCompleted();
        }

        /** Applies the change, and never replies. */
        @Override
        public void deleteResource(DeleteResourceRequest request, StreamObserver<ChangeReply> out) {
            deleted.complete(true);
        }

        /** Sends the first pieces of a long reply. */
        @Override
        public void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> out) {
            for (int i = 0; i < 3; i++) {
                out.onNext(ReadHistoryReply.getDefaultInstance());
            }
        }
    }
}
