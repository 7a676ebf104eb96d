package io.muster.node.http;

import io.muster.logging.SafeLogger;
import io.muster.net.DirectMemory;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.ChannelFuture;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.muster.shaded.io.netty.channel.ChannelPipeline;
import io.muster.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.muster.shaded.io.netty.channel.socket.SocketChannel;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.muster.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.muster.shaded.io.netty.handler.codec.http.HttpMethod;
import io.muster.shaded.io.netty.handler.codec.http.HttpObject;
import io.muster.shaded.io.netty.handler.codec.http.HttpRequest;
import io.muster.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.muster.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.muster.shaded.io.netty.handler.codec.http.HttpUtil;
import io.muster.shaded.io.netty.handler.codec.http.HttpVersion;
import io.muster.shaded.io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.muster.shaded.io.netty.handler.codec.http.TooLongHttpLineException;
import io.muster.shaded.io.netty.util.ReferenceCountUtil;
import io.muster.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection with one request and one response. The client has a deadline for sending the request and another for reading the
 * response, so no thread waits for it. Runs on the endpoint's event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final SafeLogger LOG = SafeLogger.of(HttpConnection.class);

    private final HttpLimits limits;
    private final OpenConnections connections;
    private final MetricsCache metrics;
    private final List<HealthRoute> health;
    private final RoutesHandler routes;
    private final Site site;
    private boolean requestReceived;
    private boolean responded;
    private boolean isHead;
    private boolean acceptsChunks;
    private @Nullable CompletableFuture<HttpReply> pendingReply;
    private @Nullable ScheduledFuture<?> deadline;

    HttpConnection(
            HttpLimits limits,
            OpenConnections connections,
            MetricsCache metrics,
            List<HealthRoute> health,
            RoutesHandler routes,
            Site site) {
        this.site = site;
        this.limits = limits;
        this.connections = connections;
        this.metrics = metrics;
        this.health = health;
        this.routes = routes;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connections.add(context.channel());
        closeIn(context, limits.requestMs());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connections.remove(context.channel());
        cancelDeadline();
        if (pendingReply != null) {
            pendingReply.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        // a body, or another request on the same connection: ignored
        if (requestReceived || !(part instanceof HttpRequest request)) {
            return;
        }
        requestReceived = true;
        discardFurtherInput(context.pipeline());
        isHead = request.method().equals(HttpMethod.HEAD);
        acceptsChunks = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        connections.requestReceived(context.channel());
        closeIn(context, limits.answerMs());
        if (request.decoderResult().isFailure()) {
            respond(context, malformed(request.decoderResult().cause()));
            return;
        }
        Optional<CompletableFuture<HttpReply>> page = site.answer(request, context.channel());
        if (page.isPresent()) {
            cancelDeadline();
            respondWhenDone(context, page.get());
            return;
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            respond(
                    context,
                    new HttpReply(405, "only GET and HEAD are supported\n")
                            .withHeader(HttpHeaderNames.ALLOW, "GET, HEAD"));
            return;
        }
        String uri = request.uri();
        int queryStart = uri.indexOf('?');
        String path = queryStart < 0 ? uri : uri.substring(0, queryStart);
        String query = queryStart < 0 ? "" : uri.substring(queryStart + 1);
        String accept = Optional.ofNullable(request.headers().get(HttpHeaderNames.ACCEPT))
                .orElse("");
        long nowNs = System.nanoTime();
        if (path.equals("/routes")) {
            serveRoutes(
                    context,
                    query,
                    request.method().equals(HttpMethod.GET) && accept.contains(RoutesStream.CONTENT_TYPE));
            return;
        }
        if (path.equals("/metrics")) {
            respondWhenDone(context, metrics.ask(accept, nowNs));
            return;
        }
        for (HealthRoute route : health) {
            if (route.serves(path)) {
                var unused = context.executor()
                        .schedule(() -> respond(context, route.late()), limits.healthMs(), TimeUnit.MILLISECONDS);
                respondWhenDone(context, route.answer(path, query, nowNs));
                return;
            }
        }
        respond(
                context,
                new HttpReply(404, "not found; try /metrics, /routes, /livez, /readyz, /rolloutz or /can-stop\n"));
    }

    /** Only one request is answered, so decoding more would waste memory and time. Reading continues, to notice the client's close. */
    private static void discardFurtherInput(ChannelPipeline pipeline) {
        pipeline.addBefore(pipeline.context(HttpServerCodec.class).name(), null, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                ReferenceCountUtil.release(bytes);
            }
        });
    }

    private void serveRoutes(ChannelHandlerContext context, String query, boolean asStream) {
        RoutesQuestion request;
        try {
            request = RoutesQuestion.of(query);
        } catch (IllegalArgumentException e) {
            respond(context, new HttpReply(400, e.getMessage() + "\n"));
            return;
        }
        CompletableFuture<HttpReply> reply;
        if (asStream) {
            cancelDeadline(); // the stream closes itself if the client stops reading
            reply = routes.follow(request, context.channel());
        } else {
            closeIn(context, RoutesHandler.WAIT_MS_MAX + limits.answerMs());
            reply = routes.ask(request);
        }
        pendingReply = reply;
        respondWhenDone(context, reply);
    }

    private static HttpReply malformed(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return new HttpReply(414, "the request line is too long\n");
        }
        return cause instanceof TooLongHttpHeaderException
                ? new HttpReply(431, "the header is too large\n")
                : new HttpReply(400, "malformed HTTP request\n");
    }

    private void respondWhenDone(ChannelHandlerContext context, CompletableFuture<HttpReply> reply) {
        var unused = reply.whenComplete((done, error) -> context.executor()
                .execute(() -> respond(
                        context,
                        error == null ? done : new HttpReply(500, "internal error; the log has the details\n"))));
    }

    private void respond(ChannelHandlerContext context, HttpReply reply) {
        if (responded || !context.channel().isActive()) {
            reply.body().release();
            return;
        }
        responded = true;
        closeIn(context, limits.answerMs());
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, reply.contentType())
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "default-src 'self'; frame-ancestors 'none'")
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        reply.headers().forEach(response.headers()::set);
        if (reply.stream() != null) {
            stream(context, response, reply.stream());
            return;
        }
        HttpUtil.setContentLength(response, reply.body().readableBytes());
        var unused = context.write(response);
        finish(context, reply.body());
    }

    /** For an HTTP/1.0 client, the end of the connection marks the end of the body. */
    private void stream(ChannelHandlerContext context, DefaultHttpResponse response, HttpReply.BodyWriter body) {
        HttpUtil.setTransferEncodingChunked(response, acceptsChunks);
        var unused = context.write(response);
        if (isHead) {
            finish(context, Unpooled.EMPTY_BUFFER);
            return;
        }
        cancelDeadline();
        var unusedToo = body.writeTo(context.channel())
                .whenCompleteAsync(
                        (done, error) -> {
                            if (error == null) {
                                closeIn(context, limits.answerMs());
                                finish(context, Unpooled.EMPTY_BUFFER);
                            } else {
                                exceptionCaught(context, error);
                            }
                        },
                        context.executor());
    }

    private static void finish(ChannelHandlerContext context, ByteBuf end) {
        var unused = context.writeAndFlush(new DefaultLastHttpContent(end)).addListener((ChannelFuture sent) -> {
            if (sent.isSuccess() && sent.channel() instanceof SocketChannel channel) {
                // Let the client close the connection. Closing it here with unread input would reset it and
                // lose the response. The deadline is the fallback.
                var unusedToo = channel.shutdownOutput();
            } else {
                DirectMemory.logIfExhausted(sent.cause());
                var unusedToo = context.close();
            }
        });
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    private void closeIn(ChannelHandlerContext context, long delayMs) {
        cancelDeadline();
        deadline = context.executor()
                .schedule(
                        () -> {
                            var unused = context.close();
                        },
                        delayMs,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        DirectMemory.logIfExhausted(cause);
        // clients may reset connections at any time, so this is not a warning
        LOG.debug("An HTTP connection failed: {}", cause.toString());
        var unused = context.close();
    }
}
