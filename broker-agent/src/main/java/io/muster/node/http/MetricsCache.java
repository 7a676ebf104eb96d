package io.muster.node.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Renders the metrics on a thread of its own. Requests that arrive meanwhile share the page. While clients still read the most pages
 * that may be in memory, further ones share the newest. So any number of slow clients uses a bounded amount of memory. Thread-safe.
 */
final class MetricsCache implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(MetricsCache.class);

    private final MetricsPage page;
    private final HttpLimits limits;
    private final ExecutorService thread;
    /** By content type. */
    private final Map<String, Round> underWay = new HashMap<>();

    /** Pages that clients may still be reading, oldest first. This object has one reference to each. */
    private final List<Rendering> kept = new ArrayList<>();

    private record Round(CompletableFuture<HttpReply> done, long sinceNs) {}

    private record Rendering(String contentType, ByteBuf body) {
        /** No client is reading it any more. */
        boolean isRead() {
            return body.refCnt() == 1;
        }
    }

    MetricsCache(MetricsPage page, HttpLimits limits) {
        this.page = page;
        this.limits = limits;
        this.thread = Executors.newSingleThreadExecutor(Threads.daemons("muster-metrics"));
    }

    /** The metrics, soon. The reply is the caller's own: it must be released, sent or not. Never blocks. */
    synchronized CompletableFuture<HttpReply> ask(String accept, long nowNs) {
        String type;
        try {
            type = page.contentType(accept);
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(new HttpReply(400, "the Accept header cannot be read\n"));
        }
        forgetRead();
        Round round = underWay.get(type);
        if (round != null) {
            boolean late = nowNs - round.sinceNs() >= TimeUnit.MILLISECONDS.toNanos(limits.answerMs());
            return late
                    ? CompletableFuture.completedFuture(late())
                    : round.done().thenApply(MetricsCache::share);
        }
        if (kept.size() + underWay.size() >= limits.renderings()) {
            for (int i = kept.size() - 1; i >= 0; i--) {
                if (kept.get(i).contentType().equals(type)) {
                    return CompletableFuture.completedFuture(
                            share(new HttpReply(200, type, kept.get(i).body())));
                }
            }
            return CompletableFuture.completedFuture(late());
        }
        Round next = new Round(new CompletableFuture<>(), nowNs);
        underWay.put(type, next);
        thread.execute(() -> {
            HttpReply reply = render(type);
            synchronized (this) {
                underWay.remove(type);
                if (reply.status() == 200) {
                    kept.add(new Rendering(type, reply.body()));
                }
                // under the lock: all waiting clients get their reference before forgetRead() can release the page
                next.done().complete(reply);
            }
        });
        return next.done().thenApply(MetricsCache::share);
    }

    private static HttpReply share(HttpReply reply) {
        return new HttpReply(reply.status(), reply.contentType(), reply.body().retainedDuplicate());
    }

    private void forgetRead() {
        kept.removeIf(rendering -> {
            boolean read = rendering.isRead();
            if (read) {
                rendering.body().release();
            }
            return read;
        });
    }

    static HttpReply late() {
        return new HttpReply(
                503, "too many clients are reading the metrics, or rendering them takes too long; retry in a moment\n");
    }

    private HttpReply render(String type) {
        try {
            BoundedBytes out = new BoundedBytes(limits.metricsBytes());
            page.write(out, type);
            return new HttpReply(200, type, out.toBuffer());
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("Could not render the metrics: {}", e.toString());
            return new HttpReply(500, "the metrics could not be rendered; the log has the details\n");
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
