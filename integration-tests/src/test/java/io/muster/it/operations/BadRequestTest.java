package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that no client of Muster would send: each is refused, changes nothing, and costs nobody leadership. */
@Tag("gate")
class BadRequestTest {
    private static final int HUGE = 100 << 20;

    @TempDir
    static Path dir;

    private static Nodes cluster;
    private static ManagedChannel channel;

    @BeforeAll
    static void start() {
        cluster = Nodes.prepare(dir, 3, 0, Nodes.STABLE_LEADER).startAll();
        JvmNode controller = cluster.node(cluster.controllerId());
        channel = NettyChannelBuilder.forTarget(controller.endpoint())
                .usePlaintext()
                .build();
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    void aRequestOfAHundredMegabytesIsRefused() {
        DescribeQuorumReply before = cluster.quorum();
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> AdminServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .createResource(CreateResourceRequest.newBuilder()
                                .setName("x".repeat(HUGE))
                                .setPartitions(1)
                                .setReplicas(1)
                                .build()));

        assertThat(refused.getStatus().getCode()).as(refused.toString()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getStatus().getDescription()).contains("8388608");
        cluster.assertUnchangedSince(before);
    }

    @Test
    void aNameThatIsNotUtf8IsRefusedOnTheWire() {
        DescribeQuorumReply before = cluster.quorum();
        byte[] name = {(byte) 0xff, (byte) 0xfe, 'x'};
        byte[] request = {10, (byte) name.length, name[0], name[1], name[2], 16, 1, 24, 1};
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(AdminServiceGrpc.getCreateResourceMethod().getFullMethodName())
                .setRequestMarshaller(new Bytes())
                .setResponseMarshaller(new Bytes())
                .build();
        StatusRuntimeException refused = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> ClientCalls.blockingUnaryCall(
                        channel, raw, CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS), request));

        assertThat(refused.getStatus().getCode()).as(refused.toString()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refused.getStatus().getDescription()).contains("not UTF-8");
        cluster.assertUnchangedSince(before);
    }

    /** Bytes as they are. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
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
    }
}
