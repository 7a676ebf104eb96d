package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.client.MusterAdmin;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class MemberDrainTest {
    private final Queue<ErrorCode> cordonReplies =
            new ConcurrentLinkedQueue<>(List.of(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.PERMISSION_DENIED));

    @Test
    void anOperatorsCordonIsNoErrorAfterALostReply() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Node())
                .addService(new Admin())
                .build()
                .start();
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + server.getPort(), Duration.ofSeconds(30))) {
            new MemberDrain(admin, 1).end();

            assertThat(cordonReplies).isEmpty();
        } finally {
            server.shutdownNow();
        }
    }

    private static final class Node extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
            reply.onNext(DescribeNodeReply.newBuilder()
                    .setNodeId(1)
                    .setControllerId(1)
                    .setClusterId("a")
                    .build());
            reply.onCompleted();
        }
    }

    private final class Admin extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> reply) {
            reply.onNext(ListOperationsReply.getDefaultInstance());
            reply.onCompleted();
        }

        @Override
        public void setBrokerCordon(SetBrokerCordonRequest request, StreamObserver<ChangeReply> reply) {
            reply.onError(ErrorStatus.of(new MusterException(cordonReplies.remove(), "An operator cordoned it."), ""));
        }
    }
}
