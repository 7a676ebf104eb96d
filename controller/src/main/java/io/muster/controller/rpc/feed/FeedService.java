package io.muster.controller.rpc.feed;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.request.CheckedFields;
import io.muster.controller.rpc.ErrorMapper;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import io.muster.task.Threads;
import io.muster.text.OneLine;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Committed batches, in order, from any voter. One thread hands out batches and snapshots to all watchers, as far as each can
 * take them; another renders the snapshots, which they share. What a watcher has not taken stays in the ring, which is shared
 * too, so a slow one costs next to no memory and no thread: when the ring has moved on, it gets a snapshot. A broker watches only
 * what it needs itself ({@link ExcerptWatcher}). Thread-safe.
 */
public final class FeedService extends FeedServiceGrpc.FeedServiceImplBase implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(FeedService.class);
    /** Watchers of one voter; more are refused. */
    public static final int MAX_WATCHERS = 10_000;
    /** Given to watchers and not taken by them yet, all together; beyond it the one that has been busy longest is ended. */
    static final long MAX_BACKLOG_BYTES = 64L << 20;

    /** Of a watcher's name, in the log. */
    private static final int NAME_CHARS_MAX = 100;

    private static final long LOOK_S = 5;

    private final FeedRing ring;
    private final String clusterId;
    private final LongSupplier nanoClock;
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean pumping = new AtomicBoolean();
    private final ScheduledExecutorService pump =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("muster-feed"));
    private final ExecutorService renderer =
            Threads.serial("muster-feed-snapshot", new ThreadPoolExecutor.AbortPolicy());
    private final Backlog backlog = new Backlog(MAX_BACKLOG_BYTES);
    private final SnapshotCache snapshots;
    /** The watchers are looked at again soon. On the feed's thread. */
    private boolean comesBack;

    public FeedService(FeedRing ring, String clusterId, LongSupplier nanoClock) {
        this.ring = ring;
        this.clusterId = clusterId;
        this.nanoClock = nanoClock;
        this.snapshots = new SnapshotCache(ring, this::run, renderer);
        ring.onNews(this::news);
        var unused = pump.scheduleWithFixedDelay(this::endStuck, LOOK_S, LOOK_S, TimeUnit.SECONDS);
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchReply> replies) {
        WatchFormat format;
        try {
            check(request);
            format = WatchFormat.of(request);
        } catch (MusterException e) {
            replies.onError(ErrorMapper.toStatus(e, ""));
            return;
        }
        String name = OneLine.of(request.getWatcher(), NAME_CHARS_MAX);
        ServerCallStreamObserver<WatchReply> call = (ServerCallStreamObserver<WatchReply>) replies;
        Watcher watcher = request.hasExcerptFor()
                ? new ExcerptWatcher(
                        name,
                        ring.excerpts().read(request.getExcerptFor(), request.getScope(), request.getFromOffset()),
                        call,
                        backlog,
                        ring.excerpts()::readerCount,
                        nanoClock)
                : new LogWatcher(name, request.getFromOffset(), format, ring, call, snapshots, backlog, nanoClock);
        if (request.hasMark()) {
            watcher.resumes(request.getMark(), ring.history());
        }
        call.setOnReadyHandler(() -> run(watcher::drain));
        call.setOnCancelHandler(() -> run(() -> {
            watcher.gone();
            watchers.remove(watcher);
        }));
        watchers.add(watcher);
        LOG.debug("{} is watching from offset {}.", name, request.getFromOffset());
        run(() -> {
            if (ring.hasDiverged()) { // since the check
                watcher.endDiverged();
            } else {
                watcher.start();
            }
        });
    }

    private void check(WatchRequest request) {
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(clusterId)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The watcher " + request.getWatcher() + " belongs to cluster " + request.getClusterId()
                            + " and this is cluster " + clusterId + "; check the address that it connects to.");
        }
        if (request.getFromOffset() < 0) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "from_offset is " + request.getFromOffset() + "; it must be 0 or more.");
        }
        if (ring.hasDiverged()) {
            throw new MusterException(ErrorCode.UNAVAILABLE, "This voter has left the quorum; use another voter.");
        }
        if (watchers.size() >= MAX_WATCHERS) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    "This voter has " + MAX_WATCHERS + " watchers, its limit; use another voter.");
        }
        CheckedFields.check(request);
    }

    /** Watchers connected now. */
    public int watchers() {
        return watchers.size();
    }

    private void news() {
        if (!watchers.isEmpty() && pumping.compareAndSet(false, true)) {
            run(() -> {
                pumping.set(false);
                drainAll();
            });
        }
    }

    private void drainAll() {
        watchers.forEach(ring.hasDiverged() ? Watcher::endDiverged : Watcher::drain);
        if (!comesBack && watchers.stream().anyMatch(Watcher::waitsForMore)) {
            comesBack = true;
            var unused = pump.schedule(
                    () -> run(() -> {
                        comesBack = false;
                        drainAll();
                    }),
                    ExcerptWatcher.OTHERS_EVERY_MS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Ends who takes nothing, soon. */
    void look() {
        run(this::endStuck);
    }

    private void endStuck() {
        try {
            watchers.forEach(Watcher::endIfStuck);
            watchers.removeIf(Watcher::isEnded);
        } catch (RuntimeException e) {
            LOG.warn("Could not check the feed's watchers, will retry", e);
        }
    }

    private void run(Runnable task) {
        try {
            pump.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.warn("The feed of a watcher failed", e);
                }
            });
        } catch (RejectedExecutionException closed) {
            LOG.debug("The feed is closed.");
        }
    }

    @Override
    public void close() {
        ring.onNews(() -> {});
        pump.shutdownNow();
        renderer.shutdownNow();
    }
}
