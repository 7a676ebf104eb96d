package io.muster.node.http;

import io.muster.client.follow.RouteBoard;
import io.muster.routes.Routes;
import io.muster.shaded.io.netty.buffer.ByteBuf;
import io.muster.shaded.io.netty.buffer.Unpooled;
import io.muster.shaded.io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Renders routes within a fixed amount of memory. Clients share a small page as long as nothing has changed; a large one is streamed to
 * each from the immutable routes. Confined to the routes thread.
 */
final class RoutesPages {
    /** Each offset that is being streamed keeps its image in memory. */
    private static final int STREAMED_OFFSETS_MAX = 16;

    private static final int PAGE_BYTES_MAX = 4 << 20;
    private static final int ALL_PAGES_BYTES_MAX = 32 << 20;
    private static final String JSON = "application/json";

    private final Executor thread;
    /** Pages that clients may still be reading. This object has one reference to each body. */
    private final List<Page> kept = new ArrayList<>();
    /** One element per client. */
    private final List<Page> streaming = new ArrayList<>();

    /** @param body empty if the page is streamed */
    private record Page(String resource, long offset, List<String> names, ByteBuf body) {
        /** No client is reading its body any more. */
        boolean isRead() {
            return body.refCnt() == 1;
        }
    }

    RoutesPages(Executor thread) {
        this.thread = thread;
    }

    /** The page of a resource, or of all. The caller owns the body. Empty if too many clients read older routes. */
    Optional<HttpReply> of(Routes routes, String resource) {
        long changeOffset = RouteBoard.changeOffsetOf(routes);
        forget(page -> page.isRead() && page.offset() != changeOffset);
        Page page = kept.stream()
                .filter(known ->
                        known.offset() == changeOffset && known.resource().equals(resource))
                .findFirst()
                .orElseGet(() -> add(routes, resource));
        if (page.body().isReadable()) {
            return Optional.of(new HttpReply(200, JSON, page.body().retainedDuplicate()));
        }
        long otherOffsets = streaming.stream()
                .mapToLong(Page::offset)
                .filter(offset -> offset != page.offset())
                .distinct()
                .count();
        return otherOffsets >= STREAMED_OFFSETS_MAX
                ? Optional.empty()
                : Optional.of(HttpReply.streamed(JSON, channel -> stream(routes, page, channel)));
    }

    private CompletionStage<@Nullable Void> stream(Routes routes, Page page, Channel channel) {
        CompletableFuture<@Nullable Void> sent = new CompletableFuture<>();
        thread.execute(() -> {
            streaming.add(page);
            var unused = sent.whenComplete((done, error) -> streaming.remove(page));
            new RoutesChunks(routes, page.names()).send(channel, thread, sent);
        });
        return sent;
    }

    private Page add(Routes routes, String resource) {
        if (isFull()) {
            forget(Page::isRead);
        }
        List<String> names = resource.isEmpty() ? routes.resources() : List.of(resource);
        Page page = new Page(
                resource,
                RouteBoard.changeOffsetOf(routes),
                names,
                isFull() ? Unpooled.EMPTY_BUFFER : render(routes, names));
        kept.add(page);
        return page;
    }

    private boolean isFull() {
        return kept.stream().mapToLong(page -> page.body().readableBytes()).sum() >= ALL_PAGES_BYTES_MAX;
    }

    private void forget(Predicate<Page> which) {
        kept.removeIf(page -> {
            boolean isOver = which.test(page);
            if (isOver) {
                page.body().release();
            }
            return isOver;
        });
    }

    /** Empty if the page is too large to keep. */
    private static ByteBuf render(Routes routes, List<String> names) {
        BoundedBytes bytes = new BoundedBytes(PAGE_BYTES_MAX);
        RoutesChunks chunks = new RoutesChunks(routes, names);
        while (chunks.hasNext()) {
            byte[] chunk = chunks.next();
            if (bytes.size() + chunk.length > PAGE_BYTES_MAX) {
                return Unpooled.EMPTY_BUFFER;
            }
            bytes.writeBytes(chunk);
        }
        return bytes.toBuffer();
    }
}
