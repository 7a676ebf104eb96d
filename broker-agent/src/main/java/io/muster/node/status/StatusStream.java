package io.muster.node.status;

import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.node.http.HttpReply;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.StatusReport;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Sends the status to all open pages once a second. The controller is asked once for all of them. Thread-safe. */
final class StatusStream implements AutoCloseable {
    /** Longer than an election, so that the page reports no outage for one. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int VIEWERS_MAX = 32;
    private static final long INTERVAL_MS = 1_000;
    /** A hidden tab connects only for a moment, every few seconds. A new watch would query all nodes again each time. */
    private static final int IDLE_ROUNDS_MAX = 15;

    private static final long EMBED_TIMEOUT_MS = 200;
    private static final long WARM_UP_DELAY_S = 10;

    private final MusterAdmin admin;
    private final String head;
    private final BooleanSupplier knowsController;
    private final ScheduledExecutorService thread = Threads.timer(Threads.daemons("muster-status"));
    private final Semaphore places = new Semaphore(VIEWERS_MAX);
    private CompletableFuture<String> query = CompletableFuture.completedFuture(IndexPage.NO_STATUS);
    private long nextQueryNs = System.nanoTime();

    /** Null while the stream is idle. */
    private volatile @Nullable StatusReport newestReport;

    // The rest belongs to the thread.
    private final List<Viewer> viewers = new ArrayList<>();
    private @Nullable ScheduledFuture<?> rounds;
    private String newest = "";
    private int idleRounds;

    /** @param options what the page appends to the commands that it shows */
    StatusStream(MusterAdmin admin, int nodeId, String options, boolean hasActions, BooleanSupplier knowsController) {
        this.admin = admin;
        this.head = "{\"node\":" + nodeId + ",\"options\":\"" + options + "\",\"hasActions\":" + hasActions;
        this.knowsController = knowsController;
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
                () -> admin.describeStatus().thenAcceptAsync(this::warmUp, thread), WARM_UP_DELAY_S, TimeUnit.SECONDS);
    }

    private void warmUp(ClusterStatus cluster) {
        embed(StatusWatch.withoutNodes(cluster));
    }

    /** The status to embed in the page. If the controller is slow or unknown, the page goes without and waits for the stream. */
    CompletableFuture<String> current(Executor rendering) {
        StatusReport streamed = newestReport;
        if (streamed != null) {
            return CompletableFuture.supplyAsync(() -> embed(streamed), rendering)
                    .exceptionally(failure -> IndexPage.NO_STATUS);
        }
        return knowsController.getAsBoolean()
                ? query().copy().completeOnTimeout(IndexPage.NO_STATUS, EMBED_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(json("hasNoController", "true"));
    }

    /** All callers within one interval share a call to the controller. */
    private synchronized CompletableFuture<String> query() {
        if (query.isDone() && System.nanoTime() - nextQueryNs >= 0) {
            nextQueryNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS);
            query = admin.describeStatus()
                    .thenApply(StatusWatch::withoutNodes)
                    .thenApply(this::embed)
                    .exceptionally(failure -> IndexPage.NO_STATUS)
                    .toCompletableFuture();
        }
        return query;
    }

    private String embed(StatusReport report) {
        return json("embedded", EmbeddedReport.of(report));
    }

    private String json(String name, String value) {
        return head + ",\"" + name + "\":" + value + "}";
    }

    private void round(StatusWatch watch) {
        int before = viewers.size();
        viewers.removeIf(Viewer::closeIfGone);
        places.release(before - viewers.size());
        idleRounds = before == 0 ? idleRounds + 1 : 0;
        if (idleRounds > IDLE_ROUNDS_MAX) {
            Objects.requireNonNull(rounds).cancel(false);
            rounds = null;
            newestReport = null;
            newest = "";
            return;
        }
        StatusReport report = watch.next();
        newestReport = report;
        newest = json("report", PageJson.of(report));
        viewers.forEach(viewer -> viewer.send(newest));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        admin.close();
    }
}
