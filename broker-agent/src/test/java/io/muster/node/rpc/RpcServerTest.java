package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.EventLoops;
import io.muster.net.ConnectProbe;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import io.muster.shaded.io.netty.handler.codec.http2.Http2Error;
import io.muster.shaded.io.netty.handler.codec.http2.Http2Exception;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RpcServerTest {
    private static final byte[] EMPTY_SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final byte[] NO_WINDOW_SETTINGS_FRAME = {0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0};
    private static final byte[] EMPTY_REQUEST_FRAME = {0, 0, 5, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0};
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADERS_TYPE = 1;
    private static final int PING_TYPE = 6;

    private final AtomicBoolean ready = new AtomicBoolean(true);
    private final AtomicInteger checks = new AtomicInteger();

    private RpcServer open(EventLoops loops) {
        return RpcServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), server -> {}, loops, () -> {
                    checks.incrementAndGet();
                    return ready.get();
                });
    }

    @Test
    void readinessIsCheckedOnlyForCallersAndWatchersSeeChanges() {
        try (RpcServer server = open(EventLoops.shared())) {
            ManagedChannel channel =
                    Channels.plain().to("127.0.0.1:" + server.port()).build();
            var health = HealthGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
            assertThat(checks).hasValue(0);

            Iterator<HealthCheckResponse> watch = health.watch(HealthCheckRequest.getDefaultInstance());
            assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);
            ready.set(false);
            assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
            ready.set(true);
            assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                    .isEqualTo(ServingStatus.SERVING);
            channel.shutdownNow();
        }
    }

    @Test
    void closingOneServerEndsItsConnectionsAndLeavesAnotherOnTheSameLoops() throws IOException {
        try (RpcServer other = open(EventLoops.shared())) {
            RpcServer server = open(EventLoops.shared());
            int port = server.port();
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                client.setSoTimeout(30_000);
                assertThat(client.getInputStream().read()).isNotNegative();

                server.close();

                client.getInputStream().readAllBytes();
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(server.listenerLost().toCompletableFuture()).isNotDone();
            assertThat(ConnectProbe.at(InetAddress.getLoopbackAddress(), port, 500))
                    .isEqualTo(ConnectProbe.REFUSED);
            assertThat(ConnectProbe.at(InetAddress.getLoopbackAddress(), other.port(), 500))
                    .isEqualTo(ConnectProbe.ACCEPTED);
        }
    }

    /** A ping that reaches an exiting process stays unread, so its kernel resets the connection, and the death has no proof. */
    @Test
    @Tag("faults-1")
    void aSilentConnectionWithoutCallsIsPingedOnlyAfterTwoClientIntervalsAndThenClosed() throws IOException {
        try (RpcServer server = open(EventLoops.shared());
                Socket client = new Socket()) {
            long startNs = System.nanoTime();
            client.connect(server.address());
            client.setSoTimeout(60_000);
            client.getOutputStream().write(PREFACE);
            client.getOutputStream().write(EMPTY_SETTINGS_FRAME);
            DataInputStream in = new DataInputStream(client.getInputStream());

            skipTo(PING_TYPE, in);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs))
                    .isGreaterThan(Duration.ofSeconds(2L * Channels.KEEP_ALIVE_S + Channels.KEEP_ALIVE_TIMEOUT_S));
            in.readAllBytes();
            assertThat(in.read()).isEqualTo(-1);
        }
    }

    @Test
    void aClientThatLeavesBeforeItsReplyIsSentCausesNoWarning() throws IOException {
        var warnings = new ByteArrayOutputStream();
        var handler = new StreamHandler(warnings, new SimpleFormatter());
        Logger grpc = Logger.getLogger(NettyServerBuilder.class.getPackageName());
        grpc.addHandler(handler);
        try (RpcServer server = open(EventLoops.shared())) {
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                client.setSoTimeout(30_000);
                for (byte[] bytes :
                        List.of(PREFACE, NO_WINDOW_SETTINGS_FRAME, healthCheckFrame(), EMPTY_REQUEST_FRAME)) {
                    client.getOutputStream().write(bytes);
                }
                skipTo(HEADERS_TYPE, new DataInputStream(client.getInputStream()));
            }

            await().during(Duration.ofMillis(500)).untilAsserted(() -> {
                handler.flush();
                assertThat(warnings.toString(StandardCharsets.UTF_8)).doesNotContain("Stream Error");
            });
        } finally {
            grpc.removeHandler(handler);
        }
    }

    @Test
    void aDepartedClientStillShowsInTheDebugLog() {
        Logger log = Logger.getAnonymousLogger();
        var debug = new LogRecord(Level.FINE, "Stream Error");
        debug.setThrown(new Http2Exception(Http2Error.STREAM_CLOSED));

        RpcServer.omitDepartedClients(log);

        assertThat(log.getFilter().isLoggable(debug)).isTrue();
    }

    @Test
    void theApplicationKeepsItsOwnLogFilter() {
        Logger log = Logger.getAnonymousLogger();
        Filter own = record -> true;
        log.setFilter(own);

        RpcServer.omitDepartedClients(log);

        assertThat(log.getFilter()).isSameAs(own);
    }

    /** The headers of stream 1, as HPACK literals. */
    private static byte[] healthCheckFrame() {
        var frame = new ByteArrayOutputStream();
        frame.writeBytes(new byte[] {0, 0, 0, HEADERS_TYPE, 4, 0, 0, 0, 1});
        for (String header : List.of(
                ":method POST",
                ":scheme http",
                ":path /grpc.health.v1.Health/Check",
                "content-type application/grpc",
                "te trailers")) {
            frame.write(0);
            for (String text : header.split(" ", -1)) {
                frame.write(text.length());
                frame.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
            }
        }
        byte[] bytes = frame.toByteArray();
        bytes[2] = (byte) (bytes.length - 9);
        return bytes;
    }

    /** An HTTP/2 frame starts with three bytes of length, the type, the flags and four bytes of stream id. */
    private static void skipTo(int type, DataInputStream in) throws IOException {
        int lengthAndType;
        do {
            lengthAndType = in.readInt();
            in.skipNBytes(5 + (lengthAndType >>> 8));
        } while ((lengthAndType & 0xff) != type);
    }

    @Test
    void onlyASmallCreationIsServedOnTheIoThread() {
        var service = new AdminServiceGrpc.AdminServiceImplBase() {
            @Override
            public void createResource(CreateResourceRequest request, StreamObserver<CreateResourceReply> reply) {
                reply.onNext(CreateResourceReply.newBuilder()
                        .setResource(ResourceInfo.newBuilder()
                                .setName(Thread.currentThread().getName()))
                        .build());
                reply.onCompleted();
            }
        };
        try (RpcServer server = RpcServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(service), builder -> {})) {
            ManagedChannel channel =
                    Channels.plain().to("127.0.0.1:" + server.port()).build();
            var admin = AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);

            assertThat(servingThread(admin, "small")).contains("-io-");
            assertThat(servingThread(admin, "x".repeat(100_000))).doesNotContain("-io-");
            assertThat(servingThread(admin.withCompression("gzip"), "x".repeat(100_000)))
                    .doesNotContain("-io-");
            channel.shutdownNow();
        }
    }

    private static String servingThread(AdminServiceGrpc.AdminServiceBlockingStub admin, String name) {
        return admin.createResource(
                        CreateResourceRequest.newBuilder().setName(name).build())
                .getResource()
                .getName();
    }

    @Test
    void aListenerThatEndsByItselfIsReported() {
        EventLoops loops = EventLoops.dedicated();
        try (RpcServer server = open(loops)) {
            loops.group().shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();

            await().untilAsserted(() ->
                    assertThat(server.listenerLost().toCompletableFuture()).isDone());
        }
    }
}
