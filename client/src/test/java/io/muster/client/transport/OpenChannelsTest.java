package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.stub.StreamObserver;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OpenChannelsTest {
    private static final long PATIENT_MS = 20_000;

    private final AtomicInteger connections = new AtomicInteger();
    private volatile boolean isSilent;

    @Test
    void aConnectionIsReplacedAfterACallGotNoReply() throws Exception {
        Server node = start(0);
        try (var channels = new OpenChannels(Channels.plain())) {
            int port = node.getPort();
            assertThat(nodeId(channels, port, PATIENT_MS)).isEqualTo(1);
            isSilent = true;
            assertThatThrownBy(() -> nodeId(channels, port, 100)).hasMessageContaining("DEADLINE_EXCEEDED");
            isSilent = false;

            assertThat(nodeId(channels, port, PATIENT_MS)).isEqualTo(1);
            assertThat(nodeId(channels, port, PATIENT_MS)).isEqualTo(1);
            assertThat(connections).hasValue(2);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void theFirstCallAfterANodeHasReturnedSucceeds() throws Exception {
        Server node = start(0);
        int port = node.getPort();
        node.shutdownNow().awaitTermination();
        try (var channels = new OpenChannels(Channels.plain())) {
            assertThatThrownBy(() -> nodeId(channels, port, PATIENT_MS)).hasMessageContaining("UNAVAILABLE");
            ManagedChannel channel = channels.to(new HostPort("127.0.0.1", port));
            await().during(Duration.ofMillis(200))
                    .until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);

            node = start(port);

            assertThat(nodeId(channels, port, PATIENT_MS)).isEqualTo(1);
        } finally {
            node.shutdownNow().awaitTermination();
        }
    }

    @Test
    void shortTimeoutsDoNotKeepReplacingAConnectionWhoseHandshakeIsInProgress() throws Exception {
        try (var silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                var channels = new OpenChannels(Channels.plain())) {
            for (int call = 0; call < 20; call++) {
                assertThatThrownBy(() -> nodeId(channels, silent.getLocalPort(), 30))
                        .hasMessageContaining("DEADLINE_EXCEEDED");
            }

            assertThat(acceptAll(silent)).isBetween(1, 5);
        }
    }

    @Test
    void theWebProxyOfTheJvmIsNotUsed() throws Exception {
        Server node = start(0);
        ProxySelector before = ProxySelector.getDefault();
        try (var proxy = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                var channels = new OpenChannels(Channels.plain())) {
            ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) proxy.getLocalSocketAddress()));

            assertThat(nodeId(channels, node.getPort(), PATIENT_MS)).isEqualTo(1);
        } finally {
            ProxySelector.setDefault(before);
            node.shutdownNow().awaitTermination();
        }
    }

    private static int acceptAll(ServerSocket listener) throws IOException {
        listener.setSoTimeout(500);
        List<Socket> accepted = new ArrayList<>();
        try {
            while (true) {
                accepted.add(listener.accept());
            }
        } catch (SocketTimeoutException e) {
            for (Socket socket : accepted) {
                socket.close();
            }
            return accepted.size();
        }
    }

    private static int nodeId(OpenChannels channels, int port, long timeoutMs) {
        return NodeServiceGrpc.newBlockingStub(channels.to(new HostPort("127.0.0.1", port)))
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .describeNode(DescribeNodeRequest.getDefaultInstance())
                .getNodeId();
    }

    private Server start(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        connections.incrementAndGet();
                        return attributes;
                    }
                })
                .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> out) {
                        if (!isSilent) {
                            out.onNext(
                                    DescribeNodeReply.newBuilder().setNodeId(1).build());
                            out.onCompleted();
                        }
                    }
                })
                .build()
                .start();
    }
}
