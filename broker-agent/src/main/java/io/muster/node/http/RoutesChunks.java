package io.muster.node.http;

import io.muster.client.follow.RoutesJson;
import io.muster.routes.Routes;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Renders one routes document in chunks, as fast as its client reads them. Confined to the routes thread. */
final class RoutesChunks {
    private static final int CHUNK_CHARS = 32 << 10;
    private static final long STALL_MS_MAX = 30_000;

    private final StringWriter buffer = new StringWriter();
    private final RoutesJson.Cursor cursor;

    RoutesChunks(Routes routes, List<String> resources) {
        this.cursor = new RoutesJson.Cursor(routes, resources, buffer);
    }

    boolean hasNext() {
        return !cursor.isDone();
    }

    byte[] next() {
        buffer.getBuffer().setLength(0);
        try {
            while (hasNext() && buffer.getBuffer().length() < CHUNK_CHARS) {
                cursor.writeNext();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return buffer.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Sends one chunk per task of {@code thread}, so that clients take turns. Closes the connection of a client that stops reading. */
    void send(Channel channel, Executor thread, CompletableFuture<@Nullable Void> sent) {
        var write = channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(next())));
        var stall = channel.eventLoop()
                .schedule(
                        () -> {
                            var unused = channel.close();
                        },
                        STALL_MS_MAX,
                        TimeUnit.MILLISECONDS);
        var unused = write.addListener(written -> thread.execute(() -> {
            stall.cancel(false);
            if (!written.isSuccess()) {
                sent.completeExceptionally(written.cause());
            } else if (hasNext()) {
                send(channel, thread, sent);
            } else {
                sent.complete(null);
            }
        }));
    }
}
