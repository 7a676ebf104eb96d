package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.muster.cli.cert.TestCertificates;
import io.muster.client.transport.Channels;
import io.muster.client.transport.EventLoops;
import io.muster.client.transport.HeapBuffers;
import io.muster.config.SecurityMode;
import io.muster.node.rpc.Negotiators;
import io.muster.node.rpc.RpcServer;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.PromiseReportRequest;
import io.muster.security.Identity;
import io.muster.security.TransportSecurity;
import io.muster.shaded.io.netty.buffer.ByteBufAllocator;
import io.muster.shaded.io.netty.buffer.PooledByteBufAllocator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In the module of {@code muster cert}, which issues the certificates. */
class LeaseLoopTest {
    private static final int CALLS = 200;

    private static final class NamesItsThread extends LeaseServiceGrpc.LeaseServiceImplBase {
        @Override
        public void reportPromises(PromiseReportRequest request, StreamObserver<PromiseReport> reply) {
            reply.onNext(PromiseReport.newBuilder()
                    .setRaftId(Thread.currentThread().getName())
                    .build());
            reply.onCompleted();
        }
    }

    @ParameterizedTest(name = "TLS {0}")
    @ValueSource(booleans = {false, true})
    void aLeaseConnectionIsServedWhileAllOtherLoopsAreBlocked(boolean usesTls, @TempDir Path dir) {
        EventLoops serving = EventLoops.dedicated();
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        try (TransportSecurity security = usesTls
                        ? new TransportSecurity(
                                SecurityMode.REQUIRED,
                                true,
                                Optional.of(Identity.open(new TestCertificates(dir).node(1))),
                                TransportSecurity.OFF.refusals())
                        : TransportSecurity.OFF;
                EventLoops dialling = EventLoops.shared();
                RpcServer server = RpcServer.open(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        List.of(new NamesItsThread()),
                        builder -> builder.protocolNegotiator(Negotiators.of(security, serving.leaseLoops())),
                        serving,
                        () -> true)) {
            Channels channels = dialling.hosting(Channels.of(security));
            ManagedChannel other = channels.to("127.0.0.1:" + server.port()).build();
            ManagedChannel leases =
                    channels.forLeases().to("127.0.0.1:" + server.port()).build();
            try {
                assertThat(threadOf(other)).startsWith("muster-rpc-io-");
                assertThat(threadOf(leases)).startsWith("muster-lease-rpc-");

                serving.group().forEach(loop -> loop.execute(unblocked::join));
                assertThat(threadOf(leases)).startsWith("muster-lease-rpc-");

                long before = lockedAllocations(HeapBuffers.ALLOCATOR) + lockedAllocations(HeapBuffers.FOR_LEASES);
                IntStream.range(0, CALLS).forEach(_ -> threadOf(leases));
                assertThat(lockedAllocations(HeapBuffers.ALLOCATOR) + lockedAllocations(HeapBuffers.FOR_LEASES))
                        .as("allocations that take an arena's lock")
                        .isLessThan(before + CALLS);
            } finally {
                unblocked.complete(true);
                other.shutdownNow();
                leases.shutdownNow();
            }
        }
    }

    private static long lockedAllocations(ByteBufAllocator allocator) {
        return ((PooledByteBufAllocator) allocator)
                .metric()
                .directArenas()
                .getFirst()
                .numAllocations();
    }

    private static String threadOf(ManagedChannel channel) {
        return LeaseServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .reportPromises(PromiseReportRequest.getDefaultInstance())
                .getRaftId();
    }
}
