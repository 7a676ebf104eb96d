package io.muster.client.follow;

import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesListener;
import io.muster.task.Threads;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells one listener what has changed, on a thread of its own. What comes while the listener is busy is told as one change afterwards.
 * Thread-safe.
 */
final class ListenerThread implements ImageWatch {
    private static final SafeLogger LOG = SafeLogger.of(ListenerThread.class);

    private final RoutesListener listener;
    private final Consumer<ImageWatch> onClose;
    private MetadataImage newest = MetadataImage.EMPTY;
    private Touched touched = new Touched();
    private boolean closed;
    /** What the listener knows; on the thread of this watch only. */
    private MetadataImage told = MetadataImage.EMPTY;

    /** @param onClose called when it is closed */
    ListenerThread(RoutesListener listener, Consumer<ImageWatch> onClose) {
        this.listener = listener;
        this.onClose = onClose;
    }

    @Override
    public void start() {
        Threads.daemon("muster-routes", this::run).start();
    }

    @Override
    public synchronized void applied(MetadataImage image, List<Applied> batches) {
        touched.add(batches);
        newest = image;
        notifyAll();
    }

    @Override
    public synchronized void replaced(MetadataImage image) {
        touched.addAll();
        newest = image;
        notifyAll();
    }

    private void run() {
        try {
            for (RoutesChange change = next(); change != null; change = next()) {
                tell(change);
            }
        } catch (InterruptedException e) {
            LOG.debug("A routes listener thread was interrupted and is exiting");
            close();
        }
    }

    /** Waits for the next change; null when closed. */
    private @Nullable RoutesChange next() throws InterruptedException {
        while (true) {
            MetadataImage image;
            Touched parts;
            synchronized (this) {
                while (!closed && newest == told) {
                    wait();
                }
                if (closed) {
                    return null;
                }
                image = newest;
                parts = touched;
                touched = new Touched();
            }
            boolean isFirst = told.nextOffset() == 0;
            RoutesChange change = parts.difference(told, image);
            told = image;
            if (isFirst
                    || !change.leaders().isEmpty()
                    || !change.members().isEmpty()
                    || !change.replicas().isEmpty()) {
                return change;
            }
        }
    }

    private void tell(RoutesChange change) {
        try {
            listener.changed(change);
        } catch (Throwable e) { // the listener is not ours; the next change may suit it better
            LOG.warn(
                    "A routes listener failed at offset {}; it will be notified of the next change",
                    change.routes().offset(),
                    e);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        onClose.accept(this);
    }
}
