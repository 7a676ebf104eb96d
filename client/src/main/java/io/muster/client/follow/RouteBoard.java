package io.muster.client.follow;

import io.muster.client.feed.FeedListener;
import io.muster.members.LiveMember;
import io.muster.members.Membership;
import io.muster.members.MembershipChange;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import io.muster.routes.RoutesListener;
import io.muster.routes.RoutesWatch;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The newest routes that a feed has brought, for everybody in this process who asks or watches. Thread-safe. */
public final class RouteBoard implements FeedListener, RouteSource, AutoCloseable {
    private final Set<ImageWatch> watches = new LinkedHashSet<>();
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile boolean closed;

    /** The next batches do not continue {@link #image}. */
    private boolean hasDiverged;
    /** Waiting on a monitor would pin a virtual thread, and on a shared latch each timeout scans all other waiters. */
    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();

    @Override
    public Routes routes() {
        return new ImageRoutes(image);
    }

    /** The image of these routes. */
    public MetadataImage image() {
        return image;
    }

    /** The routes of {@code other}, or these if they are newer. */
    public Routes newest(MetadataImage other) {
        MetadataImage own = image;
        return new ImageRoutes(own.isLaterThan(other) ? own : other);
    }

    /** An offset of the routes that saved checkpoints do not advance. Routes with the same one differ in nothing but their offset. */
    public static long changeOffsetOf(Routes routes) {
        return routes instanceof ImageRoutes shown ? shown.image().changeOffset() : routes.offset();
    }

    /** The routes that an image shows. */
    public static Routes routesOf(MetadataImage image) {
        return new ImageRoutes(image);
    }

    @Override
    public synchronized void replaced(MetadataImage newer) {
        if (isNewer(newer)) {
            image = newer;
            hasDiverged = false;
            watches.forEach(watch -> watch.replaced(newer));
            signal();
        }
    }

    @Override
    public synchronized void applied(List<Applied> batches) {
        MetadataImage newer = batches.getLast().after();
        if (hasDiverged || image.isOfOtherLog(newer.logId())) {
            replaced(newer);
        } else if (isNewer(newer)) {
            image = newer;
            watches.forEach(watch -> watch.applied(newer, batches));
            signal();
        }
    }

    @Override
    public synchronized void diverged() {
        hasDiverged = true;
    }

    /** Another voter may be behind the one that was followed before. The offsets of two logs cannot be compared. */
    private boolean isNewer(MetadataImage other) {
        return other.isLaterThan(image) || (other.nextOffset() > 0 && image.isOfOtherLog(other.logId()));
    }

    @Override
    public boolean awaitOffset(long offset, Duration timeout) throws InterruptedException {
        long deadlineNs = Waits.deadlineNs(timeout);
        waiting.add(Thread.currentThread());
        try {
            while (image.nextOffset() <= offset) {
                long leftNs = deadlineNs - System.nanoTime();
                if (closed || leftNs <= 0) {
                    return false;
                }
                LockSupport.parkNanos(this, leftNs);
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
            return true;
        } finally {
            waiting.remove(Thread.currentThread());
        }
    }

    private void signal() {
        waiting.forEach(LockSupport::unpark);
    }

    @Override
    public RoutesWatch watch(RoutesListener listener) {
        return add(new ListenerThread(listener, this::forget));
    }

    /**
     * @param routes the newest ones, which may be ahead of this board
     * @param isBehind true while this board may lack changes
     */
    public Membership membership(Supplier<Routes> routes, BooleanSupplier isBehind) {
        return new Membership() {
            @Override
            public List<LiveMember> members() {
                return MemberEvents.membersOf(((ImageRoutes) routes.get()).image());
            }

            @Override
            public boolean isStale() {
                return closed || image.nextOffset() == 0 || isBehind.getAsBoolean();
            }

            @Override
            public RoutesWatch watch(Consumer<MembershipChange> listener) {
                return add(new MemberWatch(
                        Objects.requireNonNull(listener, "the listener"), this::isStale, RouteBoard.this::forget));
            }
        };
    }

    private synchronized RoutesWatch add(ImageWatch watch) {
        if (!closed) {
            watches.add(watch);
            if (image.nextOffset() > 0) {
                watch.replaced(image);
            }
            watch.start();
        }
        return watch;
    }

    private synchronized void forget(ImageWatch watch) {
        watches.remove(watch);
    }

    /** Ends all watches and waits. The routes stay as they are. */
    @Override
    public void close() {
        List<ImageWatch> open;
        synchronized (this) {
            closed = true;
            signal();
            open = List.copyOf(watches);
        }
        open.forEach(ImageWatch::close);
    }
}
