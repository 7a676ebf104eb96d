package io.muster.controller.rpc.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.SocketPair;
import io.muster.controller.liveness.DeathRule;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.liveness.Dialled.Answer;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class TcpDialerTest {
    /** Two addresses of this machine, so that a name can mean more than one. */
    private final TcpDialer dialer = new TcpDialer(Channels.plain(), "c", 900, 300, this::resolve);

    private InetAddress[] resolve(String host) throws UnknownHostException {
        if (host.equals("two")) {
            return new InetAddress[] {InetAddress.getByName("127.0.0.1"), InetAddress.getByName("127.0.0.2")};
        }
        return InetAddress.getAllByName(host);
    }

    @AfterEach
    void close() {
        dialer.close();
    }

    private static int unusedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private Dialled knock(String host, int port, List<String> also) {
        return dialer.knock(host, port, also).toCompletableFuture().join();
    }

    @Test
    void aPortWhereNobodyListensRefuses() throws IOException {
        Dialled met = knock("127.0.0.1", unusedPort(), List.of());

        assertThat(met.resolved()).isTrue();
        assertThat(met.answers()).containsOnly(java.util.Map.entry("127.0.0.1", Answer.REFUSED));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
    void everyAddressOfANameIsDialledAndThoseThatAreKnown() throws IOException {
        try (ServerSocket second = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.2"))) {
            Dialled met = knock("two", second.getLocalPort(), List.of("127.0.0.3"));

            assertThat(met.answers().get("127.0.0.1")).isEqualTo(Answer.REFUSED);
            assertThat(met.answers().get("127.0.0.2")).isEqualTo(Answer.by(""));
            assertThat(met.answers().get("127.0.0.3")).isEqualTo(Answer.REFUSED);
        }
    }

    @Test
    void anUnknownHostMeansNothing() {
        assertThat(knock("no-such-host.invalid", 1, List.of("127.0.0.1")).resolved())
                .isFalse();
    }

    @Test
    void whoeverListensIsAskedWhoItIs() throws IOException {
        BindableService node = new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
                reply.onNext(DescribeNodeReply.newBuilder()
                        .setClusterId("c")
                        .setIncarnation("i")
                        .setConnection(SocketPair.currentPath())
                        .build());
                reply.onCompleted();
            }
        };
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(node)
                .intercept(SocketPair.COMPARE)
                .build()
                .start();
        try (TcpDialer other = new TcpDialer(Channels.plain(), "another", 900, 60_000);
                TcpDialer same = new TcpDialer(Channels.plain(), "c", 900, 60_000)) {
            assertThat(same.ask("127.0.0.1", server.getPort())
                            .toCompletableFuture()
                            .join()
                            .answers())
                    .containsValue(Answer.by("i"));
            assertThat(other.ask("127.0.0.1", server.getPort())
                            .toCompletableFuture()
                            .join()
                            .answers())
                    .as("of another cluster")
                    .containsValue(Answer.by(""));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void anOpenPortThatSaysNothingIsAStranger() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            Dialled met = dialer.ask("127.0.0.1", socket.getLocalPort())
                    .toCompletableFuture()
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join();
            assertThat(met.answers()).containsValue(Answer.by(""));
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the loopback address 127.0.0.2")
    void oneAddressThatAnswersIsEnoughForNoRefusal() throws IOException {
        InetAddress other = InetAddress.getByName("127.0.0.2");
        int port;
        try (ServerSocket listener = new ServerSocket()) {
            listener.bind(new InetSocketAddress(other, 0));
            port = listener.getLocalPort();
            assertThat(isProved("127.0.0.1", port, "127.0.0.1")).isTrue();
            assertThat(isProved("127.0.0.1", port, "127.0.0.2"))
                    .as("it answered at 127.0.0.2, and listens there still")
                    .isFalse();
        }
        assertThat(isProved("127.0.0.1", port, "127.0.0.2")).isTrue();
    }

    @Test
    void nameThatMeansNothingIsNoRefusal() throws IOException {
        assertThat(HostLookup.addressesOf("no-such-name.invalid")).isEmpty();
        assertThat(isProved("no-such-name.invalid", 9, "127.0.0.1")).isFalse();
    }

    private static boolean isProved(String host, int port, String verified) {
        return DeathRule.isProved(
                true,
                List.of(verified),
                () -> TcpDialer.probe(new HostPort(host, port), List.of(verified), 800),
                List::of);
    }
}
