package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.EnsureResourcesReply;
import io.muster.rpc.v1.EnsureResourcesRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(50)
class EnsureResourcesCallTest {
    private final List<Integer> requestSizes = new CopyOnWriteArrayList<>();
    private final Map<String, ResourceSpec> specs = new LinkedHashMap<>();

    private final class WithoutBrokers extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void ensureResources(EnsureResourcesRequest request, StreamObserver<EnsureResourcesReply> reply) {
            requestSizes.add(request.getResourcesCount());
            EnsureResourcesReply.Outcome refusal = EnsureResourcesReply.Outcome.newBuilder()
                    .setErrorCode("FAILED_PRECONDITION")
                    .setBrokerShortage(true)
                    .build();
            answer(
                    reply,
                    EnsureResourcesReply.newBuilder()
                            .addAllOutcomes(Collections.nCopies(request.getResourcesCount(), refusal))
                            .build());
        }
    }

    private static final class Controller extends NodeServiceGrpc.NodeServiceImplBase {
        @Override
        public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
            answer(
                    reply,
                    DescribeNodeReply.newBuilder()
                            .setNodeId(1)
                            .setControllerId(1)
                            .build());
        }
    }

    private static <T> void answer(StreamObserver<T> reply, T value) {
        reply.onNext(value);
        reply.onCompleted();
    }

    private Map<String, MusterException> ensureAt(BindableService service) throws IOException {
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Controller())
                .addService(service)
                .build()
                .start();
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + node.getPort())) {
            return InternalAdmin.ensureNow(admin, specs, _ -> {});
        } finally {
            node.shutdownNow();
        }
    }

    @Test
    void requestsAreLimitedByCountAndSizeAndKeepEachRefusal() throws IOException {
        IntStream.range(0, 300).forEach(i -> specs.put("small-" + i, ResourceSpec.of(1, 1)));
        specs.put("large", ResourceSpec.of(1, 1).property("text", "x".repeat(2 << 20)));
        specs.put("last", ResourceSpec.of(1, 1));

        Map<String, MusterException> failures = ensureAt(new WithoutBrokers());

        assertThat(requestSizes).containsExactly(250, 50, 1, 1);
        assertThat(failures.values()).hasSize(302).allMatch(ErrorStatus::isBrokerShortage);
    }
}
