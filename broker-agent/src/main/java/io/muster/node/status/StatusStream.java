package io.muster.node.status;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.node.http.HttpReply;
import io.muster.rpc.v1.StatusReport;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends the status to all open pages once a second. The controller is asked once for all of them. Thread-safe. */
final class StatusStream implements AutoCloseable {
    /** Longer than an election, so that the page reports no outage for one. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int VIEWERS_MAX = 32;
    private static final long INTERVAL_MS = 1_000;
    private static final long EMBED_TIMEOUT_MS = 200;
    private static final long WARM_UP_DELAY_S = 10;

    private final MusterAdmin admin;
    private final String head;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("muster-status"));
    private final Semaphore places = new Semaphore(VIEWERS_MAX);
    private CompletableFuture<String> query = CompletableFuture.completedFuture(IndexPage.NO_STATUS);
    private long nextQueryNs = System.nanoTime();

    /** Empty while no page is open. */
    private volatile String newest = "";

    // The rest belongs to the thread.
    private final List<Viewer> viewers = new ArrayList<>();
    private @Nullable ScheduledFuture<?> rounds;

    StatusStream(MusterAdmin admin, int nodeId, boolean hasActions) {
        this.admin = admin;
        this.head = "{\"node\":" + nodeId + ",\"hasActions\":" + hasActions + ",\"report\":";
    }

    /** Completes only with a refusal. */
    CompletableFuture<HttpReply> add(Channel channel, boolean acceptsGzip) {
        if (!places.tryAcquire()) {
            return CompletableFuture.completedFuture(
                    new HttpReply(503, VIEWERS_MAX + " pages are open on this node. Use another node.\n"));
        }
        thread.execute(() -> {
            Viewer viewer = new Viewer(channel, acceptsGzip);
            viewers.add(viewer);
            if (rounds == null) {
                StatusWatch watch = new StatusWatch(admin);
                rounds = thread.scheduleWithFixedDelay(
                        Surviving.failures("the update of the status page", () -> round(watch)),
                        0,
                        INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
            } else if (!newest.isEmpty()) {
                viewer.send(newest);
            }
        });
        return new CompletableFuture<>();
    }

    /** Renders the page after the node has started. Otherwise the first viewer waits for class initialization. */
    void scheduleWarmUp() {
        var unused = thread.schedule(
                () -> query().thenApply(
                                status -> IndexPage.of(status, true).body().release()),
                WARM_UP_DELAY_S,
                TimeUnit.SECONDS);
    }

    /** The status to embed in the page. If the controller is slow, the page goes without and waits for the stream. */
    CompletableFuture<String> current() {
        String streamed = newest;
        return streamed.isEmpty()
                ? query().copy().completeOnTimeout(IndexPage.NO_STATUS, EMBED_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(streamed);
    }

    /** All callers within one interval share a call to the controller. */
    private synchronized CompletableFuture<String> query() {
        if (query.isDone() && System.nanoTime() - nextQueryNs >= 0) {
            nextQueryNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS);
            query = admin.describeStatus()
                    .thenApply(StatusWatch::withoutNodes)
                    .thenApply(this::json)
                    .exceptionally(failure -> IndexPage.NO_STATUS)
                    .toCompletableFuture();
        }
        return query;
    }

    private String json(StatusReport report) {
        return head + PageJson.of(report) + "}";
    }

    private void round(StatusWatch watch) {
        int before = viewers.size();
        viewers.removeIf(Viewer::closeIfGone);
        places.release(before - viewers.size());
        if (viewers.isEmpty()) {
            Objects.requireNonNull(rounds).cancel(false);
            rounds = null;
            newest = "";
            return;
        }
        newest = json(watch.next());
        viewers.forEach(viewer -> viewer.send(newest));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        admin.close();
    }
}
