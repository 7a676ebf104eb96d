package io.muster.controller.rpc.feed;

import com.google.protobuf.ByteString;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Where watchers get snapshots. One is rendered for all who need one: whoever comes later shares it as long as the ring still
 * has the batches that follow. So readers hold no thread, however slow they are, and at most {@link #HELD_MAX} renderings are
 * in memory: for another one, those who still read the oldest are sent away, since what follows it is gone. On the feed's
 * thread, except the rendering itself.
 */
final class SnapshotCache {
    /** Renderings in memory, each as large as a snapshot file. */
    static final int HELD_MAX = 2;

    private static final SafeLogger LOG = SafeLogger.of(SnapshotCache.class);
    private static final int PIECE_BYTES = 256 * 1024;

    private final FeedRing ring;
    private final Executor feed;
    private final Executor renderer;
    /** Oldest first. */
    private final Deque<Rendering> held = new ArrayDeque<>();

    private final Set<LogWatcher> waiting = new LinkedHashSet<>();
    private boolean underWay;

    /** A snapshot in pieces, and who reads it. */
    static final class Rendering {
        final long nextOffset;
        final List<ByteString> pieces;
        private final Set<LogWatcher> readers = new LinkedHashSet<>();

        private Rendering(long nextOffset, List<ByteString> pieces) {
            this.nextOffset = nextOffset;
            this.pieces = pieces;
        }
    }

    /**
     * @param feed runs tasks on the feed's thread
     * @param renderer runs what takes long
     */
    SnapshotCache(FeedRing ring, Executor feed, Executor renderer) {
        this.ring = ring;
        this.feed = feed;
        this.renderer = renderer;
    }

    /** {@code watcher} needs one: it is given one now or later. */
    void ask(LogWatcher watcher) {
        Rendering newest = held.peekLast();
        if (newest != null && ring.reaches(newest.nextOffset)) {
            newest.readers.add(watcher);
            watcher.give(newest);
            return;
        }
        waiting.add(watcher);
        if (!underWay) {
            render();
        }
    }

    private void render() {
        underWay = true;
        try {
            renderer.execute(() -> {
                try {
                    MetadataImage image = ring.image();
                    List<ByteString> pieces = new ArrayList<>();
                    SnapshotStream.write(image, pieces::add, PIECE_BYTES);
                    Rendering made = new Rendering(image.nextOffset(), List.copyOf(pieces));
                    feed.execute(() -> hand(made));
                } catch (RuntimeException | OutOfMemoryError e) {
                    LOG.warn("A snapshot for the feed failed", e);
                    feed.execute(() -> refuse(e));
                }
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("No snapshot, the feed is closed.");
        }
    }

    private void hand(Rendering made) {
        underWay = false;
        List<LogWatcher> all = List.copyOf(waiting);
        waiting.clear();
        if (all.isEmpty()) {
            return;
        }
        if (held.size() >= HELD_MAX) {
            for (LogWatcher reader : List.copyOf(held.removeFirst().readers)) {
                reader.end(new MusterException(
                        ErrorCode.TIMED_OUT,
                        "The watcher reads its snapshot so slowly that the batches after it are gone; watch again."));
            }
        }
        held.addLast(made);
        made.readers.addAll(all);
        all.forEach(watcher -> watcher.give(made));
    }

    private void refuse(Throwable cause) {
        underWay = false;
        List<LogWatcher> all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(watcher -> watcher.end(new MusterException(
                ErrorCode.INTERNAL, "The snapshot could not be made; watch again, or another voter.", cause)));
    }

    /** {@code watcher} has read all of its snapshot, or reads and waits no more. */
    void done(LogWatcher watcher) {
        waiting.remove(watcher);
        held.forEach(rendering -> rendering.readers.remove(watcher));
        held.removeIf(rendering -> rendering.readers.isEmpty());
    }

    int held() {
        return held.size();
    }
}
