package io.muster.client.locate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SingleWakeUpTest {
    private static final DescribeNodeRequest REQUEST = DescribeNodeRequest.getDefaultInstance();
    private static final DescribeNodeReply REPLY =
            DescribeNodeReply.newBuilder().setNodeId(7).build();

    private Consumer<StreamObserver<DescribeNodeReply>> answer = reply -> {
        reply.onNext(REPLY);
        reply.onCompleted();
    };
    private final String name = InProcessServerBuilder.generateName();
    private final Server server = InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                @Override
                public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
                    answer.accept(reply);
                }
            })
            .build()
            .start();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();

    SingleWakeUpTest() throws IOException {}

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private DescribeNodeReply blockingCall() {
        return NodeServiceGrpc.newBlockingStub(channel)
                .withInterceptors(new SingleWakeUp())
                .describeNode(REQUEST);
    }

    @Test
    void theCallerRunsOnlyTheEndOfTheCall() throws Exception {
        assertThat(blockingCall()).isEqualTo(REPLY); // connects
        List<Runnable> wakeUps = new ArrayList<>();

        Future<DescribeNodeReply> reply = NodeServiceGrpc.newFutureStub(channel)
                .withExecutor(wakeUps::add)
                .withInterceptors(new SingleWakeUp())
                .describeNode(REQUEST);

        assertThat(reply).isNotDone();
        assertThat(wakeUps).hasSize(1).allSatisfy(Runnable::run);
        assertThat(reply.get()).isEqualTo(REPLY);
    }

    @Test
    void aRefusalReachesTheCaller() {
        answer = reply -> reply.onError(Status.ALREADY_EXISTS.asRuntimeException());

        assertThatThrownBy(this::blockingCall).hasMessageStartingWith("ALREADY_EXISTS");
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread caller = Thread.currentThread();
        answer = reply -> caller.interrupt();

        assertThatThrownBy(this::blockingCall).hasMessageStartingWith("CANCELLED");
        assertThat(Thread.interrupted()).isTrue();
    }
}
