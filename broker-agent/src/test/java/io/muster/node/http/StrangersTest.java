package io.muster.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.follow.RouteBoard;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.muster.shaded.io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whatever strangers do on the HTTP port, health is answered. */
@Tag("gate")
class StrangersTest {
    /** Larger than what the sockets of both sides take. */
    private static final String LARGE = "x".repeat(24 << 20);

    private static final int SLOW = 200;

    private final List<Socket> strangers = new ArrayList<>();
    private final CountDownLatch hanging = new CountDownLatch(1);
    private final FixedPage page = new FixedPage(LARGE);
    private HttpEndpoint endpoint = open(HttpLimits.DEFAULT);

    private HttpEndpoint open(HttpLimits limits) {
        return HttpEndpoint.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                page,
                Map.of(
                        "livez",
                        List.of(new HealthCheck("loop", Optional::empty)),
                        "readyz",
                        List.of(new HealthCheck("hangs", this::hang))),
                new RouteBoard(),
                limits);
    }

    private Optional<String> hang() {
        try {
            hanging.await();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    @AfterEach
    void close() throws IOException {
        hanging.countDown();
        for (Socket stranger : strangers) {
            stranger.close();
        }
        endpoint.close();
    }

    /** Requests that never end would hold everything for ever if anything waited for them: no time is measured here. */
    private void reopenWithoutDeadlines() {
        endpoint.close();
        endpoint = open(new HttpLimits(3_600_000, 3_600_000, 1_000, 4 << 10, 8 << 10, 256, 32 << 20, 4));
    }

    private Socket stranger(String says) {
        try {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port());
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(says.getBytes(StandardCharsets.UTF_8));
            strangers.add(socket);
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String ask(String path) throws IOException {
        return answer(stranger("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n"));
    }

    private static String answer(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void many(String saying) {
        for (int i = 0; i < SLOW; i++) {
            stranger(saying);
        }
    }

    @Test
    void pipelinedRequestsAreNotDecodedWhileTheFirstIsAnswered() throws Exception {
        CompletableFuture<Channel> answering = new CompletableFuture<>();
        AtomicInteger decoded = new AtomicInteger();
        Site endless = (request, channel) -> {
            String handler = channel.pipeline().lastContext().name();
            channel.pipeline().addBefore(handler, null, new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object part) {
                    decoded.addAndGet(part instanceof HttpRequest ? 1 : 0);
                    context.fireChannelRead(part);
                }
            });
            answering.complete(channel);
            return Optional.of(new CompletableFuture<>());
        };
        endpoint.close();
        endpoint = HttpEndpoint.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                page,
                Map.of(),
                new RouteBoard(),
                endless,
                Optional.empty());
        String request = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
        Socket stranger = stranger(request);
        Channel channel = answering.get(1, TimeUnit.MINUTES);

        stranger.getOutputStream().write(request.repeat(1_000).getBytes(StandardCharsets.UTF_8));
        stranger.shutdownOutput();

        assertThat(channel.closeFuture().await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(decoded).hasValue(0);
    }

    @Test
    void healthIsAnsweredBesideHalfRequests() throws IOException {
        reopenWithoutDeadlines();
        many("GET /metrics HT");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200").endsWith("ok\n");
    }

    @Test
    void healthIsAnsweredBesideHalfHeaders() throws IOException {
        reopenWithoutDeadlines();
        many("GET /metrics HTTP/1.1\r\nHost: x\r\nX-Slow: ");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
    }

    @Test
    void healthIsAnsweredBesideBodiesThatNeverEnd() throws IOException {
        reopenWithoutDeadlines();
        many("POST /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\nab");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
    }

    @Test
    void healthIsAnsweredBesideReadersOfMetricsThatDoNotRead() throws IOException {
        reopenWithoutDeadlines();
        many("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
        assertThat(page.written.get())
                .as("renderings that all of them share")
                .isLessThanOrEqualTo(HttpLimits.DEFAULT.renderings());
    }

    @Test
    void healthIsAnsweredThoughMoreConnectionsAreOpenThanThereMayBe() throws IOException {
        reopenWithoutDeadlines();
        many("");
        many("GET");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aCheckThatHangsIsToldAndCostsNoOtherRoute() throws IOException {
        assertThat(ask("/readyz")).startsWith("HTTP/1.1 503").contains("readyz check failed");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
        hanging.countDown();
        await().untilAsserted(() -> assertThat(ask("/readyz")).startsWith("HTTP/1.1 200"));
    }

    @Test
    void metricsAreServedAgainWhenReadersThatDoNotReadAreCutOff() throws IOException {
        endpoint.close();
        endpoint = open(new HttpLimits(2_000, 200, 1_000, 4 << 10, 8 << 10, 256, 32 << 20, 1));
        many("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            stranger("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n").close();
            return page.written.get() > 1;
        });
    }

    @Test
    void aRequestThatDoesNotEndIsCutOff() throws IOException {
        endpoint.close();
        endpoint = open(new HttpLimits(100, 5_000, 1_000, 4 << 10, 8 << 10, 256, 32 << 20, 4));
        assertThat(answer(stranger("GET /livez HTTP/1.1\r\nHost:"))).isEmpty();
        assertThat(answer(stranger(""))).isEmpty();
    }

    @Test
    void whatIsTooLargeOrNoRequestIsRefused() throws IOException {
        assertThat(answer(stranger("GET /" + "a".repeat(5 << 10) + " HTTP/1.1\r\n\r\n")))
                .startsWith("HTTP/1.1 414");
        assertThat(answer(stranger("GET /livez HTTP/1.1\r\nX: " + "a".repeat(9 << 10) + "\r\n\r\n")))
                .startsWith("HTTP/1.1 431");
        assertThat(answer(stranger("\u0016\u0003\u0001 nonsense of a TLS client\r\n\r\n")))
                .startsWith("HTTP/1.1 400");
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
    }

    @Test
    void metricsThatAreTooLargeAreNotSent() throws IOException {
        endpoint.close();
        endpoint = open(new HttpLimits(2_000, 5_000, 1_000, 4 << 10, 8 << 10, 256, 1_000, 4));
        assertThat(ask("/metrics")).startsWith("HTTP/1.1 500");
    }

    @Test
    void noPropertyOfTheHostProgramIsSet() throws IOException {
        assertThat(ask("/livez")).startsWith("HTTP/1.1 200");
        assertThat(System.getProperties().stringPropertyNames())
                .noneMatch(name -> name.startsWith("sun.net.httpserver.") || name.startsWith("jdk.httpserver."));
    }
}
