package io.muster.node.http;

import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.muster.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.muster.shaded.io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An answer.
 *
 * @param status HTTP status
 * @param contentType of the body
 * @param body owned by whoever sends it
 * @param headers added to the default headers, or replacing them
 * @param stream writes a body that is too large for memory; {@code body} is then empty
 */
public record HttpReply(
        int status,
        String contentType,
        ByteBuf body,
        Map<CharSequence, String> headers,
        @Nullable BodyWriter stream) {
    private static final String PLAIN = "text/plain; charset=utf-8";

    /** Writes a body after the header, and enforces its own deadline. */
    public interface BodyWriter {
        CompletionStage<@Nullable Void> writeTo(Channel channel);
    }

    static HttpReply streamed(String contentType, BodyWriter stream) {
        return new HttpReply(200, contentType, Unpooled.EMPTY_BUFFER, Map.of(), stream);
    }

    public HttpReply(int status, String contentType, ByteBuf body) {
        this(status, contentType, body, Map.of(), null);
    }

    /** A short plain text. */
    public HttpReply(int status, String text) {
        this(status, PLAIN, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    public HttpReply withHeader(CharSequence name, String value) {
        Map<CharSequence, String> all = new HashMap<>(headers);
        all.put(name, value);
        return new HttpReply(status, contentType, body, all, stream);
    }

    /** What is sent before server-sent events. */
    public static DefaultHttpResponse eventStream() {
        DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, RoutesStream.CONTENT_TYPE)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("X-Accel-Buffering", "no") // nginx would hold events back until its buffer is full
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return head;
    }
}
