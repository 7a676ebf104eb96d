package io.muster.node.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.muster.client.follow.RoutesJson;
import io.muster.logging.SafeLogger;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesChange.LeaderChange;
import io.muster.routes.RoutesWatch;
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
 * Answers {@code /routes}: at once, when something has changed, or with a stream of events. Clients that wait are limited in number and
 * take no thread. Everything runs on one thread of its own, so that the methods never block. Thread-safe.
 */
final class RoutesHandler implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(RoutesHandler.class);
    /** Clients that wait for changes, with or without a stream; more are refused. */
    static final int WATCHERS_MAX = 100;
    /** How long a client waits for a change; then it gets what is known. */
    static final long WAIT_MS_MAX = 30_000;

    private static final long BEAT_MS = 15_000;
    /** Resources whose changes are told apart; then all count as changed once. */
    private static final int CHANGED_MAX = 10_000;

    private static final String JSON = "application/json";

    private final RouteSource source;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, Threads.daemons("muster-http-routes"));
    private final RoutesPages pages = new RoutesPages();
    private final Set<Waiting> waiting = new LinkedHashSet<>();
    private final Set<RoutesStream> streams = new LinkedHashSet<>();
    /** Begins with the first client that waits. */
    private volatile @Nullable RoutesWatch watch;
    /** The offset from which on changes are known; -1 before the first. */
    private long changesFrom = -1;
    /** The offset of the last change of each resource, since then. */
    private final Map<String, Long> changed = new HashMap<>();

    private long lastChange;

    /** A client that is answered when something has changed. */
    private record Waiting(RoutesQuestion question, CompletableFuture<HttpReply> reply) {}

    RoutesHandler(RouteSource source) {
        this.source = source;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** The answer, at once or after a change. The body is the caller's own. If it is cancelled, the client no longer counts. */
    CompletableFuture<HttpReply> ask(RoutesQuestion question) {
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        run(() -> {
            if (question.after() < 0 || isRefused(question, reply) || hasChanged(question)) {
                answer(question, reply, source.routes());
                return;
            }
            Waiting client = new Waiting(question, reply);
            waiting.add(client);
            var unused =
                    thread.schedule(() -> run(() -> end(client, source.routes())), WAIT_MS_MAX, TimeUnit.MILLISECONDS);
            var also = reply.whenComplete((done, error) -> run(() -> waiting.remove(client)));
        });
        return reply;
    }

    /** Sends events on {@code channel} until it closes; or completes with a refusal. */
    CompletableFuture<HttpReply> follow(RoutesQuestion question, Channel channel) {
        CompletableFuture<HttpReply> refusal = new CompletableFuture<>();
        run(() -> {
            if (isRefused(question, refusal)) {
                return;
            }
            Routes routes = source.routes();
            HttpReply first = page(routes, question.resource());
            if (first.status() != 200) {
                refusal.complete(first);
                return;
            }
            first.body().release(); // the stream takes the same page
            RoutesStream stream = new RoutesStream(channel, question.resource(), this::run, source::routes, pages);
            streams.add(stream);
            var unused = channel.closeFuture().addListener(closed -> run(() -> streams.remove(stream)));
            stream.begin(routes);
        });
        return refusal;
    }

    private boolean isRefused(RoutesQuestion question, CompletableFuture<HttpReply> reply) {
        if (waiting.size() + streams.size() >= WATCHERS_MAX) {
            reply.complete(new HttpReply(
                    503, "this node has " + WATCHERS_MAX + " watchers of its routes, its limit; ask another node\n"));
            return true;
        }
        if (watch == null) {
            LOG.debug("Watching the routes for the first client that waits, for {}", question);
            watch = source.watch(this::changed);
            var unused = thread.scheduleWithFixedDelay(
                    () -> run(() -> List.copyOf(streams).forEach(RoutesStream::beat)),
                    BEAT_MS,
                    BEAT_MS,
                    TimeUnit.MILLISECONDS);
        }
        return false;
    }

    private boolean hasChanged(RoutesQuestion question) {
        return changesFrom >= 0
                && question.after()
                        < (question.resource().isEmpty()
                                ? lastChange
                                : changed.getOrDefault(question.resource(), changesFrom));
    }

    /** Called by the watch, and waits until all clients are served: meanwhile further changes become one. */
    private void changed(RoutesChange change) {
        try {
            thread.submit(() -> spread(change)).get();
        } catch (RejectedExecutionException | CancellationException e) {
            LOG.debug("The HTTP server is closed");
        } catch (ExecutionException e) {
            LOG.warn("Could not tell clients of new routes: {}", String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void spread(RoutesChange change) {
        long offset = change.routes().offset();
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
        List.copyOf(waiting).stream()
                .filter(client -> hasChanged(client.question()))
                .forEach(client -> end(client, change.routes()));
        Map<String, String> lines = new HashMap<>(); // streams of the same resource get the same
        List.copyOf(streams)
                .forEach(stream -> stream.changed(
                        change,
                        isFirst,
                        resource -> lines.computeIfAbsent(resource, name -> RoutesJson.line(change, name))));
    }

    private void end(Waiting client, Routes routes) {
        if (waiting.remove(client)) {
            answer(client.question(), client.reply(), routes);
        }
    }

    private void answer(RoutesQuestion question, CompletableFuture<HttpReply> reply, Routes routes) {
        if (reply.isDone()) {
            return;
        }
        HttpReply made = page(routes, question.resource());
        if (!reply.complete(made)) {
            made.body().release();
        }
    }

    private HttpReply page(Routes routes, String resource) {
        if (routes.offset() == 0) {
            return new HttpReply(503, "this node knows no routes yet; retry in a moment\n");
        }
        if (!resource.isEmpty() && routes.partitionsOf(resource) == 0) {
            return new HttpReply(404, "there is no such resource\n");
        }
        try {
            return pages.of(routes, resource)
                    .map(page -> new HttpReply(200, JSON, page))
                    .orElseGet(
                            () -> new HttpReply(503, "too many clients are reading the routes; retry in a moment\n"));
        } catch (IllegalStateException e) {
            return new HttpReply(500, e.getMessage() + "; ask for one resource: /routes?resource=NAME\n");
        }
    }

    private void run(Runnable task) {
        try {
            thread.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.warn("A question for routes failed: {}", e.toString());
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("The HTTP server is closed");
        }
    }

    @Override
    public void close() {
        RoutesWatch begun = watch;
        if (begun != null) {
            begun.close();
        }
        thread.shutdown();
    }
}
