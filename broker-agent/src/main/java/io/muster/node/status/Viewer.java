package io.muster.node.status;

import io.muster.node.http.HttpReply;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelFuture;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.muster.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;

/** One open page, which gets server-sent events. One event is on its way at a time; a slow reader misses the others. Not thread-safe. */
final class Viewer {
    private static final int MISSED_MAX = 30;

    private final Channel channel;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final OutputStream out;
    private ChannelFuture sending;
    private int missed;

    Viewer(Channel channel, boolean acceptsGzip) {
        this.channel = channel;
        DefaultHttpResponse head = HttpReply.eventStream();
        if (acceptsGzip) {
            head.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        try {
            this.out = acceptsGzip ? new GZIPOutputStream(bytes, true) : bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var unused = channel.write(head);
        this.sending = channel.newSucceededFuture();
    }

    void send(String json) {
        if (!sending.isDone()) {
            missed++;
            return;
        }
        missed = 0;
        try {
            out.write(("retry: 1000\ndata: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        sending = channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes.toByteArray())));
        bytes.reset();
    }

    /** True if the page was closed or reads no more; then its connection and its compressor are freed. */
    boolean closeIfGone() {
        if (channel.isActive() && missed < MISSED_MAX) {
            return false;
        }
        var unused = channel.close();
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return true;
    }
}
