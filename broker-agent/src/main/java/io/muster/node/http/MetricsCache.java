package io.muster.node.http;

import io.muster.logging.SafeLogger;
import io.muster.shaded.io.netty.buffer.ByteBuf;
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
 * Renders the metrics on a dedicated thread. Concurrent requests share the page. When the cache is full of pages that clients are
 * still reading, further requests share the newest, so slow clients use a bounded amount of memory. Thread-safe.
 */
final class MetricsCache implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(MetricsCache.class);

    private final MetricsPage page;
    private final HttpLimits limits;
    private final ExecutorService executor;
    /** By content type. */
    private final Map<String, Round> inProgress = new HashMap<>();

    /** Pages that clients may still be reading, oldest first. This object has one reference to each. */
    private final List<Rendering> cached = new ArrayList<>();

    private record Round(CompletableFuture<HttpReply> done, long startNs) {}

    private record Rendering(String contentType, ByteBuf body) {
        /** No client is reading it any more. */
        boolean isUnused() {
            return body.refCnt() == 1;
        }
    }

    MetricsCache(MetricsPage page, HttpLimits limits) {
        this.page = page;
        this.limits = limits;
        this.executor = Executors.newSingleThreadExecutor(Threads.daemons("muster-metrics"));
    }

    /** Completes with the metrics. The caller must release the reply, whether or not it is sent. Never blocks. */
    synchronized CompletableFuture<HttpReply> ask(String accept, long nowNs) {
        String type;
        try {
            type = page.contentType(accept);
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(new HttpReply(400, "invalid Accept header\n"));
        }
        evictUnused();
        Round round = inProgress.get(type);
        if (round != null) {
            boolean timedOut = nowNs - round.startNs() >= TimeUnit.MILLISECONDS.toNanos(limits.answerMs());
            return timedOut
                    ? CompletableFuture.completedFuture(unavailable())
                    : round.done().thenApply(MetricsCache::share);
        }
        if (cached.size() + inProgress.size() >= limits.renderings()) {
            for (int i = cached.size() - 1; i >= 0; i--) {
                if (cached.get(i).contentType().equals(type)) {
                    return CompletableFuture.completedFuture(
                            share(new HttpReply(200, type, cached.get(i).body())));
                }
            }
            return CompletableFuture.completedFuture(unavailable());
        }
        Round next = new Round(new CompletableFuture<>(), nowNs);
        inProgress.put(type, next);
        executor.execute(() -> {
            HttpReply reply = render(type);
            synchronized (this) {
                inProgress.remove(type);
                if (reply.status() == 200) {
                    cached.add(new Rendering(type, reply.body()));
                }
                // under the lock: all waiting clients get their reference before evictUnused() can release the page
                next.done().complete(reply);
            }
        });
        return next.done().thenApply(MetricsCache::share);
    }

    private static HttpReply share(HttpReply reply) {
        return new HttpReply(reply.status(), reply.contentType(), reply.body().retainedDuplicate());
    }

    private void evictUnused() {
        cached.removeIf(rendering -> {
            boolean evict = rendering.isUnused();
            if (evict) {
                rendering.body().release();
            }
            return evict;
        });
    }

    static HttpReply unavailable() {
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
        executor.shutdownNow();
    }
}
