package io.muster.voter.feed;

import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;
import io.muster.rpc.v1.VoterHalt;
import io.muster.task.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metadata feed of a broker in a voter's process. It passes on the steps that the voter has applied, so the process has one image
 * and applies each batch once.
 *
 * <p>While the voter's log is not loaded, or does not advance because the voter is cut off from its quorum, this follows another voter,
 * until the own log has caught up with that one. As long as the other voter has not answered, steps of the own log are passed on. The
 * listener orders images by their offsets, so the source may change at any time. If the listener is slow, the feed skips to the newest
 * image, so that waiting steps do not fill the memory. Thread-safe; has one thread.
 */
public final class OwnFeed implements Feed, LogListener {
    private static final SafeLogger LOG = SafeLogger.of(OwnFeed.class);
    /** Most steps that wait for the listener; then the newest image replaces them. */
    static final int WAITING_MAX = 1_000;

    private static final long UNHEARD = -1;
    /** How long the own log may take to load before the feed follows another voter, if the cluster has a controller. */
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Supplier<MetadataImage> own;
    private final Function<FeedListener, Feed> others;
    private final FeedListener listener;
    private final Thread thread = Threads.daemon("muster-own-feed", this::run);

    private List<Applied> waiting = new ArrayList<>();
    /** The listener gets the newest image next, instead of the waiting steps. */
    private boolean whole;

    private boolean loaded;
    private boolean hasController;

    /** The own log has another history than the quorum, so nothing of it is passed on. */
    private boolean isDistrusted;

    /** The listener has yet to hear of that. */
    private boolean owesNotice;
    /** Another voter, followed instead of the own log for now. */
    private @Nullable Feed other;
    /** The offset that the other voter has reached; {@link #UNHEARD} until it has answered. */
    private long otherOffset;

    private boolean closed;

    /**
     * @param own the image of the own log
     * @param others follows other voters
     */
    public OwnFeed(Supplier<MetadataImage> own, Function<FeedListener, Feed> others, FeedListener listener) {
        this.own = own;
        this.others = others;
        this.listener = listener;
    }

    // ---- the own log

    /** The own log has read what is on its disk. Earlier steps of it are old and were ignored. */
    public synchronized void loaded() {
        loaded = true;
        isDistrusted = false;
        skipToNewest();
    }

    @Override
    public synchronized void onApplied(Applied applied, long term) {
        if (!loaded || isDistrusted) {
            return;
        }
        if (whole) {
            notifyAll();
        } else if (waiting.size() < WAITING_MAX) {
            waiting.add(applied);
            notifyAll();
        } else {
            skipToNewest();
        }
    }

    @Override
    public synchronized void onImageReplaced(MetadataImage image) {
        if (loaded) {
            isDistrusted = false; // the leader has replaced that history
            skipToNewest();
        }
    }

    @Override
    public synchronized void onHalted(VoterHalt halt) {
        if (!halt.getFilesLost()) {
            owesNotice |= loaded && !isDistrusted;
            loaded = false;
            distrust();
        }
    }

    private void distrust() {
        isDistrusted = true;
        waiting = new ArrayList<>();
        whole = false;
        notifyAll();
    }

    private void skipToNewest() {
        waiting = new ArrayList<>();
        whole = true;
        notifyAll();
    }

    /** The cluster has a controller. Before that, the other voters are starting too, and have nothing new to send. */
    public synchronized void controllerHeard() {
        hasController = true;
        notifyAll();
    }

    // ---- the feed

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void reopen(String because) {
        Feed now;
        synchronized (this) {
            if (closed) {
                return;
            }
            now = other;
            if (now == null) {
                LOG.info("This voter's log is behind, following another voter: {}", because);
                followOther();
                return;
            }
        }
        now.reopen(because);
    }

    @Override
    public synchronized void reload(String because) {
        if (other != null) {
            other.reload(because);
        } else if (!closed) {
            distrust();
            followOther();
        }
    }

    @Override
    public synchronized void switchTo(String endpoint) {
        if (other == null && !closed) {
            followOther();
        }
        if (other != null) {
            other.switchTo(endpoint);
        }
    }

    private void followOther() {
        otherOffset = UNHEARD;
        Feed made = others.apply(new FeedListener() {
            @Override
            public void replaced(MetadataImage image) {
                reached(image.nextOffset());
                listener.replaced(image);
            }

            @Override
            public void applied(List<Applied> batches) {
                reached(batches.getLast().after().nextOffset());
                listener.applied(batches);
            }

            @Override
            public void diverged() {
                listener.diverged();
            }
        });
        other = made;
        made.start();
    }

    private synchronized void reached(long offset) {
        otherOffset = offset;
    }

    private void run() {
        try {
            awaitLoaded();
            while (true) {
                step();
                tellOfDivergence();
            }
        } catch (InterruptedException e) {
            LOG.debug("The feed from this voter's log is closed");
        }
    }

    private synchronized void awaitLoaded() throws InterruptedException {
        long endNs = System.nanoTime() + HEAD_START_NS;
        while (!loaded && System.nanoTime() - endNs < 0) {
            TimeUnit.NANOSECONDS.timedWait(this, Math.max(1, endNs - System.nanoTime()));
        }
        while (!loaded && !hasController) {
            wait();
        }
        if (!loaded && !closed && other == null) {
            followOther();
        }
    }

    /** The notice follows the last step of the own log, and precedes a whole image from another voter. */
    private void tellOfDivergence() {
        synchronized (this) {
            if (!owesNotice) {
                return;
            }
            owesNotice = false;
        }
        listener.diverged();
        synchronized (this) {
            if (other != null) {
                other.reload("this node's voter has another history than the quorum");
            } else if (!closed) {
                followOther();
            }
        }
    }

    /** Waits for the next steps or a new image, and passes them on. */
    private void step() throws InterruptedException {
        List<Applied> steps;
        boolean newest;
        synchronized (this) {
            while (waiting.isEmpty() && !whole && !owesNotice) {
                wait();
            }
            if (owesNotice) {
                return;
            }
            if (other != null && otherOffset != UNHEARD) {
                if (own.get().nextOffset() < otherOffset) {
                    waiting = new ArrayList<>(); // the other voter is further
                    whole = false;
                    return;
                }
                LOG.debug(
                        "This voter's log has caught up at offset {}, following it again",
                        own.get().nextOffset());
                other.close();
                other = null;
                whole = true;
            }
            steps = waiting;
            newest = whole;
            waiting = new ArrayList<>();
            whole = false;
        }
        if (newest) {
            listener.replaced(own.get());
        } else {
            listener.applied(steps);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
        if (other != null) {
            other.close();
            other = null;
        }
    }
}
