package io.muster.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CheckpointInfo;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each request of the read is strict. {@code AdminServiceTest} shows that a deposed controller answers no such request. */
@Tag("gate")
class ReadCheckpointTest {
    @Test
    void nothingIsTakenFromAStaleImage() throws IOException, InterruptedException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new OnlyController())
                .addService(new StaleUnlessStrict())
                .build()
                .start();
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + node.getPort())) {
            assertThat(Answers.await(admin.readCheckpoint("orders", 2))).contains("two".getBytes(UTF_8));
            assertThat(Answers.await(admin.readCheckpoint("orders", 1))).isEmpty();
        } finally {
            node.shutdownNow().awaitTermination();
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

    /** "orders" has three partitions, and the last has a checkpoint. Stale images lack the resource, or have one partition. */
    private static final class StaleUnlessStrict extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void listCheckpoints(ListCheckpointsRequest request, StreamObserver<ListCheckpointsReply> out) {
            if (!request.getStrict()) {
                out.onError(Status.NOT_FOUND.asRuntimeException());
                return;
            }
            out.onNext(ListCheckpointsReply.newBuilder()
                    .addCheckpoints(CheckpointInfo.newBuilder()
                            .setResource("orders")
                            .setPartition(2)
                            .setValue(ByteString.copyFromUtf8("two")))
                    .build());
            out.onCompleted();
        }

        @Override
        public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesReply> out) {
            out.onNext(ListResourcesReply.newBuilder()
                    .addResources(
                            ResourceInfo.newBuilder().setName("orders").setPartitions(request.getStrict() ? 3 : 1))
                    .build());
            out.onCompleted();
        }
    }
}
