package io.muster.client.follow;

import io.muster.logging.SafeLogger;
import io.muster.members.MemberEvent;
import io.muster.members.MembershipChange;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.task.Threads;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells one listener of the members, on a thread of its own. Thread-safe. */
final class MemberWatch implements ImageWatch {
    private static final SafeLogger LOG = SafeLogger.of(MemberWatch.class);

    /** Staleness is the absence of news, so it is polled. */
    private static final long CHECK_MS = 500;

    private final Consumer<MembershipChange> listener;
    private final BooleanSupplier isStale;
    private final Consumer<ImageWatch> onClose;
    private final MemberEvents events = new MemberEvents();
    private boolean hasNews;
    private boolean isClosed;

    /** The last change; on the thread of this watch only. */
    private @Nullable MembershipChange told;

    MemberWatch(Consumer<MembershipChange> listener, BooleanSupplier isStale, Consumer<ImageWatch> onClose) {
        this.listener = listener;
        this.isStale = isStale;
        this.onClose = onClose;
    }

    @Override
    public void start() {
        Threads.daemon("muster-members", this::run).start();
    }

    @Override
    public synchronized void applied(MetadataImage image, List<Applied> batches) {
        batches.forEach(applied -> hasNews |= events.applied(applied));
        if (hasNews) {
            notifyAll();
        }
    }

    @Override
    public synchronized void replaced(MetadataImage image) {
        events.replaced(image);
        hasNews = true;
        notifyAll();
    }

    private void run() {
        try {
            while (awaitNews()) {
                next(isStale.getAsBoolean()).ifPresent(this::tell);
            }
        } catch (InterruptedException e) {
            LOG.debug("A membership listener thread was interrupted and is exiting");
            close();
        }
    }

    /** Returns false when closed. */
    @SuppressWarnings("WaitNotInLoop") // an early return only brings the next check forward
    private synchronized boolean awaitNews() throws InterruptedException {
        if (!hasNews && !isClosed) {
            wait(CHECK_MS);
        }
        return !isClosed;
    }

    private synchronized Optional<MembershipChange> next(boolean isStaleNow) {
        boolean isFirst = told == null && hasNews;
        List<MemberEvent> news = hasNews ? events.take() : List.of();
        hasNews = false;
        if (!isFirst && news.isEmpty() && (told == null || told.isStale() == isStaleNow)) {
            return Optional.empty();
        }
        told = new MembershipChange(events.members(), news, isStaleNow);
        return Optional.of(told);
    }

    private void tell(MembershipChange change) {
        try {
            listener.accept(change);
        } catch (Throwable e) { // the listener is not ours
            LOG.warn("A membership listener failed; it will be notified of the next change", e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            notifyAll();
        }
        onClose.accept(this);
    }
}
