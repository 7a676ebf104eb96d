package io.muster.client.locate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.client.transport.Channels;
import io.muster.config.ports.FreePorts;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DumpNodeRequest;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.InspectNodeRequest;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.StatusReport;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ControllerCallTest {
    /** gRPC gives UNKNOWN, not UNAVAILABLE, if the channel closes before it has noticed why. */
    @Test
    void aControllerThatDiesDuringTheCallIsLookedForAgain() throws Exception {
        Server node = serve(new OnlyController());
        HostPort address = HostPort.parse("127.0.0.1:" + node.getPort());
        AtomicInteger calls = new AtomicInteger();
        try (KnownCluster cluster = new KnownCluster(List.of(address), Channels.plain())) {
            String reply = new ControllerCall(cluster, Duration.ofSeconds(30)).ask(admin -> {
                if (calls.incrementAndGet() == 1) {
                    throw Status.UNKNOWN
                            .withDescription("channel closed")
                            .withCause(new ClosedChannelException())
                            .asRuntimeException();
                }
                return "answered";
            });

            assertThat(reply).isEqualTo("answered");
            assertThat(calls).hasValue(2);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    /** gRPC throws this if the client's event loop ends while a call starts. */
    @Test
    void aCallThatStartsDuringTheCloseFailsWithAMusterException() throws Exception {
        Server node = serve(new OnlyController());
        try (KnownCluster cluster = KnownCluster.of("127.0.0.1:" + node.getPort(), Channels.plain())) {
            assertThatThrownBy(() -> new ControllerCall(cluster, Duration.ofSeconds(30)).ask(admin -> {
                        throw new RejectedExecutionException("event executor terminated");
                    }))
                    .isInstanceOf(MusterException.class)
                    .hasMessageContaining("is closed");
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    /** gRPC throws this if the client's event loop ends before an interrupted call is cancelled. */
    @Test
    void aChangeThatWasSentBeforeTheCloseHasAnUnknownOutcome() throws Exception {
        Server node = serve(new OnlyController());
        try (KnownCluster cluster = KnownCluster.of("127.0.0.1:" + node.getPort(), Channels.plain())) {
            ControllerCall call = new ControllerCall(cluster, Duration.ofSeconds(30));

            assertThatThrownBy(() -> call.change(ChangeOptions.getDefaultInstance(), (admin, options) -> {
                        var unused = NodeServiceGrpc.newBlockingStub(admin.getChannel())
                                .describeNode(DescribeNodeRequest.getDefaultInstance());
                        throw new RejectedExecutionException("event executor terminated");
                    }))
                    .isInstanceOfSatisfying(
                            MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME));
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    /** The controller refuses an id whose offset is older than the requests that it remembers. */
    @Test
    void aLongLivedClientPutsARecentOffsetIntoNewRequestIds() throws Exception {
        OnlyController controller = new OnlyController();
        Server node = serve(controller);
        try (KnownCluster cluster = KnownCluster.of("127.0.0.1:" + node.getPort(), Channels.plain())) {
            LongSupplier offsetOfNextChange = () -> new ControllerCall(cluster, Duration.ofSeconds(30))
                    .change(ChangeOptions.getDefaultInstance(), (admin, options) -> options.getFirstSentOffset());
            controller.offset = 3;
            assertThat(offsetOfNextChange.getAsLong()).isEqualTo(3);

            controller.offset = 50_000;
            cluster.seenNs -= TimeUnit.MILLISECONDS.toNanos(ControllerCall.OFFSET_MAX_AGE_MS);
            assertThat(offsetOfNextChange.getAsLong()).isEqualTo(50_000);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aControllerThatOnlyThisClientCannotReachIsNoOutage() throws Exception {
        String closed = "127.0.0.1:" + new FreePorts(new Random()).next();
        Follower follower = new Follower();
        follower.controller = closed;
        Server node = serve(follower, new InspectionServiceGrpc.InspectionServiceImplBase() {
            @Override
            public void inspectNode(InspectNodeRequest request, StreamObserver<NodeStatus> out) {
                out.onNext(NodeStatus.newBuilder().setId(2).build());
                out.onCompleted();
            }
        });
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + node.getPort(), Duration.ofSeconds(2))) {
            StatusReport report = new StatusWatch(admin).whole();

            assertThat(report.getHealth()).isEqualTo(Finding.Severity.WARNING);
            assertThat(report.getFindings(0).getSentence())
                    .contains("responded", closed + ", cannot be reached from here: connection refused");

            follower.repliesUntilItKnowsNoController.set(2);
            assertThat(new StatusWatch(admin).whole().getHealth()).isEqualTo(Finding.Severity.CRITICAL);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aSlowSearchOfTheHistoryIsNotBlamedOnTheVoters() throws Exception {
        Server node = serve(new OnlyController(), new AdminServiceGrpc.AdminServiceImplBase() {
            @Override
            public void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> reply) {}
        });
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + node.getPort(), Duration.ofSeconds(2))) {
            assertThat(admin.readHistory(ReadHistoryRequest.getDefaultInstance(), piece -> {}))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("--since")
                    .withMessageNotContaining("voters");
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aControllerThatAcceptsTheConnectionNeedsNoPortForward() throws Exception {
        try (ServerSocket closing = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> unused =
                    CompletableFuture.runAsync(() -> closeEachConnection(closing), task -> new Thread(task).start());
            Follower follower = new Follower();
            follower.controller = "127.0.0.1:" + closing.getLocalPort();
            Server node = serve(follower);
            try (KnownCluster cluster = KnownCluster.of("127.0.0.1:" + node.getPort(), Channels.plain())) {
                assertThatThrownBy(() -> new ControllerCall(cluster, Duration.ofSeconds(2)).ask(admin -> "unreached"))
                        .hasCauseInstanceOf(UnreachableController.class)
                        .hasMessageContaining("security settings")
                        .hasMessageNotContaining("forward a port");
            } finally {
                node.shutdownNow().awaitTermination();
            }
        }
    }

    private static void closeEachConnection(ServerSocket listener) {
        try {
            while (true) {
                listener.accept().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aNodeThatLacksOneMethodIsNoRaftPort() throws Exception {
        Server node = serve(new OnlyController());
        ManagedChannel channel =
                Channels.plain().to("127.0.0.1:" + node.getPort()).build();
        try {
            assertThatThrownBy(() -> InspectionServiceGrpc.newBlockingStub(channel)
                            .dumpNode(DumpNodeRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(CallFailure.why(e, channel))
                                    .isEqualTo("its release does not support this request"));
        } finally {
            channel.shutdownNow();
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aRaftPortLeadsToTheListener() throws Exception {
        Server raft = serve(new InspectionServiceGrpc.InspectionServiceImplBase() {});
        try (KnownCluster cluster = KnownCluster.of("127.0.0.1:" + raft.getPort(), Channels.plain())) {
            assertThatThrownBy(() -> new ControllerCall(cluster, Duration.ofSeconds(30)).ask(admin -> "unreached"))
                    .hasMessageContaining("controller.quorum.voters, try 127.0.0.1:" + (raft.getPort() - 10));
        } finally {
            raft.shutdownNow().awaitTermination();
        }
    }

    private static final class Follower extends NodeServiceGrpc.NodeServiceImplBase {
        final AtomicInteger repliesUntilItKnowsNoController = new AtomicInteger(Integer.MAX_VALUE);
        volatile String controller = "";

        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
            boolean knows = repliesUntilItKnowsNoController.getAndDecrement() > 0;
            out.onNext(DescribeNodeReply.newBuilder()
                    .setNodeId(2)
                    .setControllerId(knows ? 1 : -1)
                    .setController(knows ? controller : "")
                    .build());
            out.onCompleted();
        }
    }

    private static Server serve(BindableService... services) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addServices(
                        Stream.of(services).map(BindableService::bindService).toList())
                .build()
                .start();
    }

    private static final class OnlyController extends NodeServiceGrpc.NodeServiceImplBase {
        volatile long offset;

        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
            out.onNext(DescribeNodeReply.newBuilder()
                    .setNodeId(1)
                    .setControllerId(1)
                    .setAppliedOffset(offset)
                    .build());
            out.onCompleted();
        }
    }
}
