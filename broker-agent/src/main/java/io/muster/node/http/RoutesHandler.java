package io.muster.node.http;

import io.muster.client.follow.RouteBoard;
import io.muster.client.follow.RoutesJson;
import io.muster.logging.SafeLogger;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesChange.LeaderChange;
import io.muster.routes.RoutesWatch;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.task.Threads;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /routes}: immediately, as a long poll, or as an event stream. Waiting clients are limited in number and occupy no
 * thread. All work runs on one dedicated thread, so the methods never block. Thread-safe.
 */
final class RoutesHandler implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(RoutesHandler.class);
    /** Limit on long polls and streams combined; further ones are rejected. */
    static final int WATCHERS_MAX = 100;
    /** Long-poll timeout, after which the client gets the current routes. */
    static final long WAIT_MS_MAX = 30_000;

    private static final long KEEPALIVE_MS = 15_000;
    /** Limit on individually tracked resources; above it, all count as changed once. */
    private static final int CHANGED_MAX = 10_000;

    private final RouteSource source;
    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(1, Threads.daemons("muster-http-routes"));
    private final RoutesPages pages = new RoutesPages(this::run);
    private final Set<LongPoll> longPolls = new LinkedHashSet<>();
    private final Set<RoutesStream> streams = new LinkedHashSet<>();
    /** Started for the first waiting client. */
    private volatile @Nullable RoutesWatch watch;
    /** The offset from which changes are tracked; -1 before the first. */
    private long changesFrom = -1;
    /** The offset of the last change of each resource, since then. */
    private final Map<String, Long> changed = new HashMap<>();

    private long lastChange;

    /** A request that waits for a change. */
    private record LongPoll(RoutesQuestion request, CompletableFuture<HttpReply> reply) {}

    RoutesHandler(RouteSource source) {
        this.source = source;
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Completes immediately or after a change. The caller owns the body. Cancelling frees the client's slot. */
    CompletableFuture<HttpReply> ask(RoutesQuestion request) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        run(() -> {
            if (request.after() < 0 || isRejected(request, reply) || hasChanged(request)) {
                respond(request, reply, source.routes());
                return;
            }
            LongPoll client = new LongPoll(request, reply);
            longPolls.add(client);
            var unused = executor.schedule(
                    () -> run(() -> complete(client, source.routes())), WAIT_MS_MAX, TimeUnit.MILLISECONDS);
            var also = reply.whenComplete((done, error) -> run(() -> longPolls.remove(client)));
        });
        return reply;
    }

    /** Sends events on {@code channel} until it closes, or completes with an error response. */
    CompletableFuture<HttpReply> follow(RoutesQuestion request, Channel channel) {
        CompletableFuture<HttpReply> rejection = new CompletableFuture<>();
        run(() -> {
            if (isRejected(request, rejection)) {
                return;
            }
            Routes routes = source.routes();
            HttpReply first = page(routes, request.resource());
            if (first.status() != 200) {
                rejection.complete(first);
                return;
            }
            first.body().release(); // the stream takes the same page
            RoutesStream stream = new RoutesStream(channel, request.resource(), this::run, source::routes, pages);
            streams.add(stream);
            var unused = channel.closeFuture().addListener(closed -> run(() -> streams.remove(stream)));
            stream.begin(routes);
        });
        return rejection;
    }

    private boolean isRejected(RoutesQuestion request, CompletableFuture<HttpReply> reply) {
        if (longPolls.size() + streams.size() >= WATCHERS_MAX) {
            reply.complete(new HttpReply(
                    503, "this node has reached its limit of " + WATCHERS_MAX + " route watchers; use another node\n"));
            return true;
        }
        if (watch == null) {
            LOG.debug("Started watching the routes for the first waiting client, for {}", request);
            watch = source.watch(this::changed);
            var unused = executor.scheduleWithFixedDelay(
                    () -> run(() -> List.copyOf(streams).forEach(RoutesStream::beat)),
                    KEEPALIVE_MS,
                    KEEPALIVE_MS,
                    TimeUnit.MILLISECONDS);
        }
        return false;
    }

    private boolean hasChanged(RoutesQuestion request) {
        return changesFrom >= 0
                && request.after()
                        < (request.resource().isEmpty()
                                ? lastChange
                                : changed.getOrDefault(request.resource(), changesFrom));
    }

    /** Called by the watch. Blocks until all clients are served, so that further changes are coalesced. */
    private void changed(RoutesChange change) {
        try {
            executor.submit(() -> publish(change)).get();
        } catch (RejectedExecutionException | CancellationException e) {
            LOG.debug("The HTTP server is closed");
        } catch (ExecutionException e) {
            LOG.warn("Could not notify clients of new routes: {}", String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void publish(RoutesChange change) {
        // A cached page keeps its offset while checkpoints are saved, and its reader must not seem to be behind.
        long offset = RouteBoard.changeOffsetOf(change.routes());
        boolean isFirst = changesFrom < 0;
        if (isFirst || changed.size() > CHANGED_MAX) {
            changed.clear();
            changesFrom = offset;
        } else {
            change.leaders().stream().map(LeaderChange::resource).forEach(name -> changed.put(name, offset));
        }
        if (isFirst || !change.leaders().isEmpty()) {
            lastChange = offset;
        }
        List.copyOf(longPolls).stream()
                .filter(client -> hasChanged(client.request()))
                .forEach(client -> complete(client, change.routes()));
        Map<String, String> lines = new HashMap<>(); // streams of the same resource share a line
        List.copyOf(streams)
                .forEach(stream -> stream.changed(
                        change,
                        isFirst,
                        resource -> lines.computeIfAbsent(resource, name -> RoutesJson.line(change, name))));
    }

    private void complete(LongPoll client, Routes routes) {
        if (longPolls.remove(client)) {
            respond(client.request(), client.reply(), routes);
        }
    }

    private void respond(RoutesQuestion request, CompletableFuture<HttpReply> reply, Routes routes) {
        if (reply.isDone()) {
            return;
        }
        HttpReply response = page(routes, request.resource());
        if (!reply.complete(response)) {
            response.body().release();
        }
    }

    private HttpReply page(Routes routes, String resource) {
        if (routes.offset() == 0) {
            return new HttpReply(503, "this node has no routes yet; retry in a moment\n");
        }
        if (!resource.isEmpty() && routes.partitionsOf(resource) == 0) {
            return new HttpReply(404, "no such resource\n");
        }
        return pages.of(routes, resource)
                .orElseGet(() -> new HttpReply(503, "too many clients are reading the routes; retry in a moment\n"));
    }

    private void run(Runnable task) {
        try {
            executor.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.warn("A routes request failed: {}", e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The HTTP server is closed");
        }
    }

    @Override
    public void close() {
        RoutesWatch started = watch;
        if (started != null) {
            started.close();
        }
        executor.shutdown();
    }
}
