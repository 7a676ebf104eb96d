package io.muster.node;

import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.client.follow.RouteBoard;
import io.muster.members.Membership;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import io.muster.routes.RoutesListener;
import io.muster.routes.RoutesWatch;
import io.muster.task.Periodic;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the whole cluster, on a node. A voter has them in its own image. A broker otherwise holds its own work only: it follows
 * the whole log from the first question on, so one that does not route pays nothing for it. Another instance follows only the brokers.
 * Thread-safe.
 */
final class NodeRoutes implements RouteSource, AutoCloseable {
    /** How long questions wait for routes that are as new as this node. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final long CHECK_MS = 1_000;
    private static final int STALE_AFTER_CHECKS = 3;

    private final Supplier<@Nullable MetadataImage> voter;
    private final Supplier<MetadataImage> node;
    private final Function<FeedListener, Feed> log;
    private final RouteBoard board = new RouteBoard();
    private final AtomicReference<MetadataImage> shown = new AtomicReference<>(MetadataImage.EMPTY);
    private volatile @Nullable Feed feed;
    private @Nullable Periodic checking;
    private boolean closed;
    private boolean hasOtherFeed;
    private long deadlineNs;
    private boolean hasLeftOwnLog;

    /** The offset of this node at the first question. Earlier routes, as from the disk of a restarted voter, are stale. */
    private volatile long firstOffset;

    /** The offset of this node at the last check. */
    private long seenOffset;

    /** The checks in a row that have found the routes behind this node. */
    private volatile int checksBehind;

    /**
     * @param voter the image of this node's voter; null if it has none
     * @param node the newest image of this node, perhaps of a part of the cluster
     * @param log follows the whole log, or only the brokers
     */
    NodeRoutes(
            Supplier<@Nullable MetadataImage> voter, Supplier<MetadataImage> node, Function<FeedListener, Feed> log) {
        this.voter = voter;
        this.node = node;
        this.log = log;
    }

    @Override
    public Routes routes() {
        MetadataImage own = newestOfVoter();
        long known = node.get().nextOffset();
        if (firstOffset == 0) {
            firstOffset = known;
        }
        if ((own == null || node.get().isLaterThan(own)) && board.routes().offset() < Math.max(1, firstOffset)) {
            awaitFirst(catchUp());
        }
        return own == null ? board.routes() : board.newest(own);
    }

    /** A voter that has closed has an empty image, and routes never go back. */
    private @Nullable MetadataImage newestOfVoter() {
        MetadataImage own = voter.get();
        if (own == null || own == shown.get()) {
            return own;
        }
        return shown.accumulateAndGet(own, (last, next) -> next.isLaterThan(last) ? next : last);
    }

    private void awaitFirst(long untilNs) {
        try {
            board.awaitOffset(Math.max(0, firstOffset - 1), Duration.ofNanos(untilNs - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the answer is what is known
        }
    }

    /** Follows another voter if the own one is behind. Returns until when to wait for the routes. */
    private synchronized long catchUp() {
        start();
        MetadataImage own = voter.get();
        if (feed != null && !hasLeftOwnLog && own != null && own.nextOffset() < firstOffset) {
            hasLeftOwnLog = true;
            deadlineNs = Waits.deadlineNs(PATIENCE);
            feed.reopen("it is at offset " + own.nextOffset() + ", and this node is at " + firstOffset);
        }
        return deadlineNs;
    }

    /** Starts to follow, and returns the newest image without waiting. */
    MetadataImage image() {
        start();
        return board.image();
    }

    /** The later of {@code other} and the image of these routes. */
    MetadataImage newest(MetadataImage other) {
        MetadataImage own = board.image();
        return own.isLaterThan(other) ? own : other;
    }

    /** Ends the own feed. The result passes the steps of another one to {@code first} and then here, so these routes are never ahead. */
    synchronized FeedListener followAfter(FeedListener first) {
        hasOtherFeed = true;
        if (feed != null) {
            feed.close();
        }
        return new FeedListener() {
            @Override
            public void replaced(MetadataImage image) {
                first.replaced(image);
                board.replaced(image);
            }

            @Override
            public void applied(List<Applied> batches) {
                first.applied(batches);
                board.applied(batches);
            }

            @Override
            public void diverged() {
                first.diverged();
                board.diverged();
            }
        };
    }

    /** Starts to follow, unless that has been done. */
    private synchronized void start() {
        if (checking == null && !closed) {
            deadlineNs = Waits.deadlineNs(PATIENCE);
            if (!hasOtherFeed) {
                Feed made = log.apply(board);
                feed = made;
                made.start();
            }
            checking = Periodic.every(CHECK_MS, "the check of this node's routes", this::check);
        }
    }

    @Override
    public boolean awaitOffset(long offset, Duration timeout) throws InterruptedException {
        if (feed == null) {
            start();
        }
        return board.awaitOffset(offset, timeout);
    }

    @Override
    public RoutesWatch watch(RoutesListener listener) {
        start();
        return board.watch(listener);
    }

    /** @param isInTouch true while this node follows the controller */
    Membership membership(BooleanSupplier isInTouch) {
        start();
        return board.membership(this::routes, () -> checksBehind >= STALE_AFTER_CHECKS || !isInTouch.getAsBoolean());
    }

    /** Changes to another voter if these routes have not reached what this node knew at the last check. Called regularly. */
    synchronized void check() {
        long offset = board.routes().offset();
        checksBehind = offset < seenOffset ? checksBehind + 1 : 0;
        if (feed != null && offset < seenOffset) {
            feed.reopen("the routes are at offset " + offset + ", and this node was at " + seenOffset);
        }
        seenOffset = node.get().nextOffset();
    }

    @Override
    public synchronized void close() {
        closed = true;
        var unused = newestOfVoter(); // the last routes stay available
        board.close();
        if (checking != null) {
            checking.close();
        }
        if (feed != null) {
            feed.close();
        }
    }
}
