package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
    private static final int BYTES_MAX = 1_000_000;

    private static final MethodDescriptor<byte[], byte[]> ASK = method(MethodType.UNARY);
    private static final MethodDescriptor<byte[], byte[]> TALK = method(MethodType.BIDI_STREAMING);

    private final RequestBudget budget = new RequestBudget(BYTES_MAX, 3);

    private static MethodDescriptor<byte[], byte[]> method(MethodType type) {
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream stream) {
                try {
                    return stream.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setType(type)
                .setFullMethodName("test/" + type)
                .build();
    }

    /** A call whose message arrives piece by piece. */
    private final class Arriving extends ServerCall<byte[], byte[]> {
        private final MethodDescriptor<byte[], byte[]> method;
        private final InetSocketAddress from;
        private final ServerStreamTracer tracer;
        private boolean isServed;
        private @Nullable Status end;

        Arriving(MethodDescriptor<byte[], byte[]> method, String address) {
            this.method = method;
            this.from = new InetSocketAddress(address, 1);
            this.tracer = budget.newServerStreamTracer(method.getFullMethodName(), new Metadata());
            tracer.filterContext(Context.ROOT)
                    .run(() -> budget.interceptCall(this, new Metadata(), (call, headers) -> {
                        isServed = true;
                        return new Listener<>() {};
                    }));
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(byte[] message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            end = status;
            tracer.streamClosed(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
            return method;
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.newBuilder()
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, from)
                    .build();
        }
    }

    @Test
    void oneCallerCannotTakeAllCalls() {
        Arriving first = new Arriving(TALK, "10.0.0.1");
        List<Arriving> others = List.of(new Arriving(TALK, "10.0.0.1"), new Arriving(ASK, "10.0.0.1"));
        assertThat(others).allMatch(call -> call.isServed);
        Arriving fourth = new Arriving(ASK, "10.0.0.1");
        assertThat(fourth.isServed).isFalse();
        assertThat(fourth.end).isNotNull();
        assertThat(new Arriving(ASK, "10.0.0.2").isServed).as("another caller").isTrue();

        first.tracer.streamClosed(Status.OK);
        assertThat(new Arriving(ASK, "10.0.0.1").isServed).as("room again").isTrue();
    }

    @Test
    void whoTakesUpMostLosesTheRequestThatArrivesForLongest() {
        Arriving slow = new Arriving(ASK, "10.0.0.1");
        Arriving slower = new Arriving(ASK, "10.0.0.1");
        Arriving whole = new Arriving(ASK, "10.0.0.1");
        Arriving modest = new Arriving(ASK, "10.0.0.2");
        whole.tracer.inboundWireSize(300_000);
        whole.tracer.inboundMessageRead(0, 300_000, -1);
        slow.tracer.inboundWireSize(200_000);
        slower.tracer.inboundWireSize(200_000);
        modest.tracer.inboundWireSize(300_000);
        assertThat(List.of(slow, slower, whole, modest)).allMatch(call -> call.end == null);

        modest.tracer.inboundWireSize(10_000);
        assertThat(slow.end).isNotNull();
        assertThat(List.of(slower, whole, modest)).allMatch(call -> call.end == null);
        modest.tracer.inboundWireSize(150_000);
        assertThat(List.of(slower, whole, modest)).as("there is room again").allMatch(call -> call.end == null);
    }

    @Test
    void leasesPassWhenTheCallsAndBytesAreUsedUpButMustBeSmall() {
        for (int i = 0; i < 3; i++) {
            Arriving admin = new Arriving(ASK, "10.0.0.1");
            admin.tracer.inboundWireSize(BYTES_MAX / 3);
            admin.tracer.inboundMessageRead(0, BYTES_MAX / 3, -1);
        }
        String renew = LeaseServiceGrpc.getRenewMethod().getFullMethodName();
        Arriving lease = new Arriving(TALK.toBuilder().setFullMethodName(renew).build(), "10.0.0.1");
        for (int i = 0; i < 100; i++) {
            lease.tracer.inboundWireSize(60);
            lease.tracer.inboundMessageRead(i, 60, -1);
        }
        assertThat(lease.end).isNull();

        lease.tracer.inboundWireSize(ServerLimits.LEASE_REQUEST_BYTES_MAX + 1);

        assertThat(lease.end).extracting(Status::getCode).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aStreamOfMessagesCountsOnlyWhatArrives() {
        Arriving session = new Arriving(TALK, "10.0.0.1");
        for (int i = 0; i < 100; i++) {
            session.tracer.inboundWireSize(BYTES_MAX / 2);
            session.tracer.inboundMessageRead(i, BYTES_MAX / 2, -1);
        }
        assertThat(session.end).isNull();
    }

    @Test
    void requestsThatWaitForAnswersLeaveNoRoomForMoreUntilTheyAreAnswered() throws Exception {
        CountDownLatch arrived = new CountDownLatch(2);
        CountDownLatch answer = new CountDownLatch(1);
        BindableService service = () -> ServerServiceDefinition.builder("test")
                .addMethod(ASK, ServerCalls.asyncUnaryCall((request, observer) -> {
                    if (request.length > 1) {
                        arrived.countDown();
                        awaitQuietly(answer);
                    }
                    observer.onNext(new byte[] {1});
                    observer.onCompleted();
                }))
                .build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .intercept(budget)
                .addStreamTracerFactory(budget)
                .addService(service)
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try {
            byte[] large = new byte[BYTES_MAX * 2 / 5];
            List<Future<byte[]>> waiting = new ArrayList<>();
            waiting.add(ClientCalls.futureUnaryCall(channel.newCall(ASK, CallOptions.DEFAULT), large));
            waiting.add(ClientCalls.futureUnaryCall(channel.newCall(ASK, CallOptions.DEFAULT), large));
            assertThat(arrived.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(ask(channel, new byte[1])).as("a small one").hasSize(1);
            assertThatThrownBy(() -> ask(channel, large))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            refused -> assertThat(ErrorStatus.codeOf(refused)).isEqualTo(ErrorCode.OVERLOADED))
                    .hasMessageContaining("Retry later");
            answer.countDown();
            for (Future<byte[]> one : waiting) {
                assertThat(one.get(10, TimeUnit.SECONDS)).hasSize(1);
            }
            assertThat(ask(channel, large)).hasSize(1);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static byte[] ask(ManagedChannel channel, byte[] request) {
        return ClientCalls.blockingUnaryCall(
                channel, ASK, CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS), request);
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void callsThatAreCancelledBeforeTheyAreServedDoNotCount() {
        Arriving open = new Arriving(ASK, "127.0.0.1");
        for (int i = 0; i < 2; i++) {
            ServerStreamTracer cancelled = budget.newServerStreamTracer(ASK.getFullMethodName(), new Metadata());
            cancelled.streamClosed(Status.CANCELLED);
            cancelled
                    .filterContext(Context.ROOT)
                    .run(() -> budget.interceptCall(
                            open, new Metadata(), (call, headers) -> new ServerCall.Listener<>() {}));
        }

        assertThat(new Arriving(ASK, "127.0.0.1").isServed).isTrue();
    }
}
