package io.muster.node.http;

import io.muster.client.transport.HeapBuffers;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.routes.RouteSource;
import io.muster.security.Identity;
import io.muster.shaded.io.netty.bootstrap.ServerBootstrap;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelFuture;
import io.muster.shaded.io.netty.channel.ChannelInitializer;
import io.muster.shaded.io.netty.channel.ChannelOption;
import io.muster.shaded.io.netty.channel.EventLoopGroup;
import io.muster.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.muster.shaded.io.netty.channel.nio.NioIoHandler;
import io.muster.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.muster.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.muster.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.muster.shaded.io.netty.handler.ssl.ClientAuth;
import io.muster.shaded.io.netty.handler.ssl.SslContext;
import io.muster.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.muster.shaded.io.netty.handler.ssl.SslProvider;
import io.muster.task.Threads;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * The node's HTTP server: {@code /metrics}, {@code /routes}, health checks such as {@code /livez}, and a {@link Site}. Thread-safe.
 *
 * <p>Slow or hostile clients cannot block the health checks, because no client occupies a thread. One event loop reads and writes
 * all bytes; checks and metrics run on threads of their own; {@link HttpLimits} limits the bytes and the time of each connection. It
 * uses the Netty that gRPC uses. The JDK's HTTP server would occupy a thread for each request, and its limits apply to the whole JVM.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final int BACKLOG = 1024;
    private static final long CLOSE_MS_MAX = 500;
    /** How long a connection with TLS may last, because its certificate is looked at only when it begins. */
    private static final long SECURED_S_MAX = 600;

    private final List<HealthRoute> health;
    private final MetricsCache metrics;
    private final RoutesHandler routes;
    private final Site site;
    private final EventLoopGroup loop;
    private final Channel server;

    private HttpEndpoint(
            InetSocketAddress address,
            MetricsPage page,
            Map<String, List<HealthCheck>> health,
            RouteSource routes,
            Site site,
            HttpLimits limits,
            Optional<SslContext> tls) {
        this.site = site;
        this.health = health.entrySet().stream()
                .map(route -> new HealthRoute(
                        route.getKey(), new HealthHandler(route.getKey(), route.getValue(), limits.healthMs())))
                .toList();
        this.metrics = new MetricsCache(page, limits);
        this.routes = new RoutesHandler(routes);
        this.loop = new MultiThreadIoEventLoopGroup(1, Threads.daemons("muster-http"), NioIoHandler.newFactory());
        ChannelFuture bound = bind(address, limits, tls).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stop();
            throw new MusterException(
                    ErrorCode.UNAVAILABLE,
                    "Cannot listen on http.listener " + HostPort.format(address.getHostString(), address.getPort())
                            + ": " + reason(bound.cause())
                            + ". Stop the process that uses the port, or choose another port.",
                    bound.cause());
        }
        this.server = bound.channel();
    }

    /**
     * Opens the port and serves.
     *
     * @param metrics answers {@code /metrics}
     * @param health the checks that answer {@code /livez} and others, by the name of the path
     * @param routes answers {@code /routes}
     * @param site answers other paths
     * @param identity for mutual TLS; empty for plaintext
     * @throws MusterException UNAVAILABLE if the port cannot be opened
     */
    public static HttpEndpoint open(
            InetSocketAddress address,
            MetricsPage metrics,
            Map<String, List<HealthCheck>> health,
            RouteSource routes,
            Site site,
            Optional<Identity> identity) {
        return new HttpEndpoint(
                address, metrics, health, routes, site, HttpLimits.DEFAULT, identity.map(HttpEndpoint::context));
    }

    /** Everything here may be read by every holder of a certificate, so the handshake checks all that there is to check. */
    private static SslContext context(Identity identity) {
        try {
            return SslContextBuilder.forServer(identity.keyManager())
                    .sslProvider(SslProvider.JDK)
                    .trustManager(identity.trustManager())
                    .clientAuth(ClientAuth.REQUIRE)
                    .protocols(Identity.PROTOCOL)
                    .sessionTimeout(Identity.SESSION_S)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("The JVM offers no TLS: " + e, e);
        }
    }

    /** In plaintext. */
    static HttpEndpoint open(
            InetSocketAddress address, MetricsPage metrics, Map<String, List<HealthCheck>> health, RouteSource routes) {
        return open(address, metrics, health, routes, HttpLimits.DEFAULT);
    }

    static HttpEndpoint open(
            InetSocketAddress address,
            MetricsPage metrics,
            Map<String, List<HealthCheck>> health,
            RouteSource routes,
            HttpLimits limits) {
        return new HttpEndpoint(address, metrics, health, routes, Site.NONE, limits, Optional.empty());
    }

    private ChannelFuture bind(InetSocketAddress address, HttpLimits limits, Optional<SslContext> tls) {
        OpenConnections visitors = new OpenConnections(limits.connections());
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.lineBytes())
                .setMaxHeaderSize(limits.headerBytes());
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.ALLOCATOR, HeapBuffers.ONLY_HEAP)
                .childOption(ChannelOption.ALLOCATOR, HeapBuffers.ONLY_HEAP)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        tls.ifPresent(context -> secure(channel, context));
                        channel.pipeline()
                                .addLast(new SlicedWrites())
                                .addLast(new HttpServerCodec(decoding))
                                .addLast(new HttpConnection(limits, visitors, metrics, health, routes, site));
                    }
                })
                .bind(address);
    }

    private static void secure(Channel channel, SslContext context) {
        channel.pipeline().addLast(context.newHandler(channel.alloc()));
        var unused = channel.eventLoop().schedule(() -> channel.close(), SECURED_S_MAX, TimeUnit.SECONDS);
    }

    private static String reason(Throwable cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** The port in use. */
    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Stops serving. Idempotent. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly(CLOSE_MS_MAX);
        stop();
    }

    private void stop() {
        var unused = loop.shutdownGracefully(0, CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
        health.forEach(route -> route.desk().close());
        metrics.close();
        routes.close();
    }
}
