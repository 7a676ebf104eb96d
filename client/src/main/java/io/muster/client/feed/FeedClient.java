package io.muster.client.feed;

import io.grpc.ManagedChannel;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.StreamFailure;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.log.LogHistory;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import io.muster.task.ExponentialBackoff;
import io.muster.task.SharedThreads;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Follows the metadata log from any voter and keeps an image of it. If the feed breaks, it resumes at another voter
 * from the local offset. If a feed does not apply to the local image, it reloads a complete snapshot. Thread-safe.
 * Its tasks, including the calls of the listener, run one at a time on {@link SharedThreads#COMPUTE}. So a slow listener
 * slows down the voter's stream instead of filling memory.
 */
public final class FeedClient implements Feed {
    private static final SafeLogger LOG = SafeLogger.of(FeedClient.class);

    private static final ExponentialBackoff RETRY_MS = new ExponentialBackoff(50, 1000);
    /** A feed that received something within this time does not count as stalled; it may be loading a snapshot. */
    private static final long HEARD_LATELY_NS = 2_000_000_000L;

    /** The largest message in bytes. A piece of the feed contains at most one log entry and its frame. */
    private static final int MAX_MESSAGE_BYTES = 16 << 20;

    private final WatchRequest request;
    private final FeedSources sources;
    private final Channels channels;
    private final FeedFollower follower;
    private final SynchronizationContext tasks =
            new SynchronizationContext((thread, failure) -> LOG.error("A task of the feed failed", failure));

    private boolean closed;
    private boolean working;
    private boolean hasWorked;
    private int failedRounds;
    private @Nullable Following current;
    /** Why each voter could not be followed, since one could. */
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();

    /**
     * @param request what to watch, and who watches; the offset and the format level are set here
     * @param nodeId determines the first voter, so that brokers are spread over the voters
     * @param voters "host:port" of the current ones
     */
    public FeedClient(
            WatchRequest request, int nodeId, Supplier<List<String>> voters, Channels channels, FeedListener listener) {
        this.request =
                request.toBuilder().setMaxFormatLevel(LogCodec.NEWEST_LEVEL).build();
        this.sources = new FeedSources(voters, nodeId);
        this.channels = channels;
        this.follower = new FeedFollower(request.getClusterId(), listener);
    }

    @Override
    public void start() {
        execute(this::follow);
    }

    @Override
    public void reopen(String because) {
        execute(() -> {
            Following following = current;
            if (following == null || System.nanoTime() - following.heardNs >= HEARD_LATELY_NS) {
                lost(following, because);
            }
        });
    }

    @Override
    public void reload(String because) {
        execute(() -> {
            follower.forget();
            lost(current, because, RETRY_MS.max()); // the next voter may have the same history
        });
    }

    @Override
    public void switchTo(String endpoint) {
        execute(() -> {
            if (current == null || !current.endpoint.equals(endpoint)) {
                lost(current, "switching to " + endpoint);
                sources.prefer(endpoint);
                follow();
            }
        });
    }

    /** Where a node's feed comes from: the other voters, or that node itself if there is no other. */
    public static List<String> othersThan(String self, List<String> servers) {
        List<String> others =
                servers.stream().filter(server -> !server.equals(self)).toList();
        return others.isEmpty() ? servers : others;
    }

    /**
     * Discards the image unless it belongs to this log, and follows only that log from now on. Without this call, a feed never leaves the log
     * of its first image.
     */
    public void changeLog(long logId) {
        execute(() -> {
            if (follower.changeLog(logId)) {
                LOG.warn(
                        "The controller has a different metadata log: the voters were formatted again. Reloading the routes; offsets and epochs start over.");
                lost(current, "the controller has a different log");
            }
        });
    }

    /** Why no voter can be followed, a sentence for each that was tried; empty while one is. */
    public String problem() {
        return String.join("; ", failures.values());
    }

    @Override
    public void close() {
        execute(() -> {
            closed = true;
            if (current != null) {
                current.end();
                current = null;
            }
        });
    }

    private void execute(Runnable task) {
        tasks.executeLater(task);
        compute(tasks::drain);
    }

    private static void compute(Runnable task) {
        try {
            SharedThreads.COMPUTE.execute(task);
        } catch (OutOfMemoryError e) { // it stays in the queue, and runs before the next task
            LOG.warn("No thread available to run the feed: {}", e.toString());
        }
    }

    private void follow() {
        if (!closed && current == null) {
            Following following = new Following(sources.take());
            current = following;
            following.open();
        }
    }

    private void lost(@Nullable Following following, String because) {
        lost(following, because, 0);
    }

    private void lost(@Nullable Following following, String because, long leastPauseMs) {
        if (following != current || closed) {
            return;
        }
        if (following != null) {
            following.end();
            failures.put(following.endpoint, because);
        }
        current = null;
        if (working) {
            LOG.info("Feed at offset {}: stream closed, trying another voter: {}", offset(), because);
        } else {
            LOG.debug("Feed at offset {}: {}", offset(), because);
        }
        working = false;
        long wait = leastPauseMs;
        if (sources.isRoundOver()) {
            wait += RETRY_MS.delay(++failedRounds, ThreadLocalRandom.current());
        }
        var unused = SharedThreads.after(wait, this::start);
    }

    private long offset() {
        return follower.image().nextOffset();
    }

    private void works(String endpoint) {
        if (!working) {
            working = true;
            failures.clear();
            LOG.log(hasWorked ? Level.INFO : Level.DEBUG, "Feed at offset {}: following {}", offset(), endpoint);
            hasWorked = true;
        }
        failedRounds = 0;
    }

    /**
     * The voter's data does not apply to the local image. One of the two is wrong, and only a complete snapshot shows
     * which.
     */
    private void reload(Following following, String because) {
        LOG.error(
                "Feed at offset {}: the update from {} does not apply to the local image; reloading a snapshot: {}",
                offset(),
                following.endpoint,
                because);
        follower.forget();
        // A voter that keeps sending inapplicable data must not be asked in a tight loop.
        lost(following, because, RETRY_MS.max());
    }

    private void refuse(Following following, String because) {
        if (!because.equals(failures.get(following.endpoint))) {
            LOG.warn("Feed at offset {}: {}", offset(), because);
        }
        lost(following, because, RETRY_MS.max());
    }

    /** One stream from one voter. All but {@link #open} and {@link #end} runs as a task of the feed, through the channel's executor. */
    private final class Following implements ClientResponseObserver<WatchRequest, WatchReply> {
        private final String endpoint;
        private @Nullable ManagedChannel channel;
        private @Nullable ClientCallStreamObserver<WatchRequest> call;
        private long heardNs = System.nanoTime();

        Following(String endpoint) {
            this.endpoint = endpoint;
        }

        void open() {
            try {
                ManagedChannel opened = channels.to(endpoint)
                        .executor(FeedClient.this::execute)
                        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                        .keepAliveTime(Channels.KEEP_ALIVE_S, TimeUnit.SECONDS)
                        .keepAliveTimeout(Channels.KEEP_ALIVE_TIMEOUT_S, TimeUnit.SECONDS)
                        .build();
                channel = opened;
                FeedServiceGrpc.newStub(opened)
                        .watch(
                                request.toBuilder()
                                        .setClusterId(follower.clusterId())
                                        .setFromOffset(follower.begin(endpoint))
                                        .setMark(LogHistory.markOf(follower.image()))
                                        .build(),
                                this);
            } catch (RuntimeException | Error e) { // the feed must be retried after any error
                lost(this, "cannot connect to " + endpoint + ": " + e.getMessage());
            }
        }

        void end() {
            if (call != null) {
                call.cancel("no longer followed", null);
            }
            if (channel != null) {
                channel.shutdownNow();
            }
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
            call = started;
            started.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(WatchReply reply) {
            if (current != this) {
                return;
            }
            try {
                take(reply);
                if (reply.getDiverged()) {
                    LOG.warn(
                            "The metadata of {} may have changes that the quorum has lost, according to {}; reloading it",
                            request.getWatcher(),
                            endpoint);
                    lost(this, endpoint + " has another history");
                    return;
                }
                works(endpoint);
                ClientCallStreamObserver<WatchRequest> open = call;
                if (open != null && current == this) {
                    // Behind the other feeds of this JVM: a busy one would otherwise keep its thread.
                    compute(() -> open.request(1));
                }
            } catch (OtherLogException e) {
                refuse(this, String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                boolean known = e instanceof InvariantViolation || e instanceof MusterException;
                reload(this, known ? String.valueOf(e.getMessage()) : e.toString());
            }
        }

        private void take(WatchReply reply) {
            follower.take(reply);
            heardNs = System.nanoTime(); // the time spent here is not the voter's silence
        }

        @Override
        public void onError(Throwable failure) {
            lost(this, StreamFailure.describe(endpoint, failure));
        }

        @Override
        public void onCompleted() {
            lost(this, endpoint + " closed the feed");
        }
    }
}
