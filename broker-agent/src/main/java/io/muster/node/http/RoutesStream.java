package io.muster.node.http;

import io.muster.routes.Routes;
import io.muster.routes.RoutesChange;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A client that gets server-sent events: {@code routes} with all of them, then {@code change} for each change. One event is on its way at
 * a time. What changes meanwhile is not kept for a slow client: it gets all routes again instead. Used on the desk's thread.
 */
final class RoutesStream {
    static final String CONTENT_TYPE = "text/event-stream";

    /** A change event is built in memory, so a larger change is sent as all routes. */
    private static final int CHANGES_PER_EVENT_MAX = 20_000;

    private final Channel channel;
    private final String resource;
    private final Executor thread;
    private final Supplier<Routes> source;
    private final RoutesPages pages;
    /** Of the newest routes that were sent. */
    private long offset;

    private boolean busy;
    /** Large routes are being sent, under their own deadline. */
    private boolean isStreaming;

    private boolean isBehind;
    /** It was busy at the last beat too. */
    private boolean isStuck;

    /**
     * @param resource shows only this one; empty for all
     * @param thread the desk's
     * @param source the newest routes
     */
    RoutesStream(Channel channel, String resource, Executor thread, Supplier<Routes> source, RoutesPages pages) {
        this.channel = channel;
        this.resource = resource;
        this.thread = thread;
        this.source = source;
        this.pages = pages;
    }

    void begin(Routes routes) {
        var unused = channel.write(HttpReply.eventStream());
        sendAll(routes);
    }

    /**
     * @param isAll the change shows everything that is known, and not what is over
     * @param lines the change as JSON, by resource
     */
    void changed(RoutesChange change, boolean isAll, UnaryOperator<String> lines) {
        long newer = change.routes().offset();
        if (newer <= offset) {
            return;
        }
        if (busy) {
            isBehind = true;
        } else if (isAll || size(change) > CHANGES_PER_EVENT_MAX) {
            sendAll(source.get());
        } else if (resource.isEmpty()
                || !change.leadersOf(resource).isEmpty()
                || !change.replicasOf(resource).isEmpty()) {
            offset = newer;
            send(text("event: change\ndata: " + lines.apply(resource) + "\n\n"));
        }
    }

    /** Shows that the stream lives, and ends one that nobody reads. Called regularly. */
    void beat() {
        if (!busy) {
            send(text(":\n\n"));
        } else if (isStuck) {
            var unused = channel.close();
        }
        isStuck = busy && !isStreaming;
    }

    private int size(RoutesChange change) {
        return resource.isEmpty()
                ? change.leaders().size() + change.replicas().size()
                : change.leadersOf(resource).size()
                        + change.replicasOf(resource).size();
    }

    private void sendAll(Routes routes) {
        isBehind = false;
        offset = routes.offset();
        HttpReply all = pages.of(routes, resource).orElse(null);
        if (all == null) {
            var unused = channel.close(); // it will come back
            return;
        }
        ByteBuf start = text("event: routes\ndata: ");
        if (all.stream() == null) {
            send(Unpooled.wrappedBuffer(start, all.body(), text("\n\n")));
            return;
        }
        busy = true;
        isStreaming = true;
        isStuck = false;
        var unused = channel.write(new DefaultHttpContent(start));
        var unusedToo = all.stream()
                .writeTo(channel)
                .thenRunAsync(
                        () -> {
                            isStreaming = false;
                            send(text("\n\n"));
                        },
                        thread);
    }

    private void send(ByteBuf event) {
        busy = true;
        var unused = channel.writeAndFlush(new DefaultHttpContent(event))
                .addListener(sent -> thread.execute(() -> {
                    busy = false;
                    isStuck = false;
                    if (isBehind && sent.isSuccess()) {
                        sendAll(source.get());
                    }
                }));
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    }
}
