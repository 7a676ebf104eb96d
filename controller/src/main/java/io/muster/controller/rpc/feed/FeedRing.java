package io.muster.controller.rpc.feed;

import io.muster.log.v1.Batch;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.metadata.log.LogHistory;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.MetadataLog;
import io.muster.rpc.v1.VoterHalt;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The newest committed batches of this voter, shared by all watchers and bounded in bytes: a watcher that fell behind them
 * gets a snapshot. A listener of the log. Thread-safe.
 */
public final class FeedRing implements LogListener {
    /** The documented bound, of batches as they are counted here: their bytes and something for the objects. */
    public static final long DEFAULT_MAX_BYTES = 32L * 1024 * 1024;

    private static final int FEWEST_SLOTS = 1024;

    /** What a batch takes in memory beyond its bytes on the wire: objects for it, its cause and its first record. */
    private static final int OVERHEAD_BYTES = 512;
    /** The same for one row of checkpoints. */
    private static final int CHECKPOINT_BYTES = 64;

    private final MetadataLog log;
    private final long maxBytes;
    private final ExcerptTracker excerpts;
    private final LogHistory history = new LogHistory();
    private volatile boolean hasDiverged;
    private @Nullable Batch[] slots = new @Nullable Batch[FEWEST_SLOTS];
    /** Batches of [first, next) are held, each at offset modulo length. */
    private long first;

    private long next;
    private boolean started;
    private long bytes;
    private volatile MetadataImage announced = MetadataImage.EMPTY;
    private volatile Runnable onNews = () -> {};

    /** @param log whose image is read; this ring must be among its listeners */
    public FeedRing(MetadataLog log, long maxBytes) {
        this.log = log;
        this.maxBytes = maxBytes;
        this.excerpts = new ExcerptTracker(log::image);
    }

    void onNews(Runnable news) {
        onNews = news;
    }

    @Override
    public void onApplied(Applied applied, long term) {
        history.onApplied(applied, term); // first, so that it covers all that a watcher can get
        synchronized (this) {
            if (!started || applied.offset() != next) {
                clear(applied.offset());
            }
            if (next - first == slots.length) {
                grow();
            }
            announced = applied.after();
            slots[slot(next)] = applied.batch();
            next++;
            bytes += cost(applied.batch());
            while (bytes > maxBytes && first < next) {
                bytes -= cost(held(first));
                // whoever is not served from it any more must not keep it alive
                slots[slot(first)] = null;
                first++;
            }
        }
        excerpts.applied(applied);
        onNews.run();
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        history.onImageReplaced(image);
        synchronized (this) {
            clear(image.nextOffset());
            announced = image;
        }
        excerpts.replaced(image);
        onNews.run();
    }

    @Override
    public void onHalted(VoterHalt halt) {
        hasDiverged = !halt.getFilesLost();
        onNews.run();
    }

    @Override
    public void onCleared() {
        onImageReplaced(MetadataImage.EMPTY);
        hasDiverged = false;
    }

    /** True while the batches here are not those of the quorum. */
    boolean hasDiverged() {
        return hasDiverged;
    }

    /** What this voter has applied. */
    public LogHistory history() {
        return history;
    }

    private void clear(long offset) {
        slots = new @Nullable Batch[FEWEST_SLOTS];
        first = offset;
        next = offset;
        bytes = 0;
        started = true;
    }

    private void grow() {
        @Nullable Batch[] larger = new @Nullable Batch[slots.length * 2];
        for (long offset = first; offset < next; offset++) {
            larger[(int) (offset % larger.length)] = slots[slot(offset)];
        }
        slots = larger;
    }

    private Batch held(long offset) {
        return Objects.requireNonNull(slots[slot(offset)]);
    }

    private static long cost(Batch batch) {
        long labels = 0;
        long checkpoints = 0;
        for (var record : batch.getRecordsList()) {
            checkpoints += record.getCheckpoints().getSlotsCount();
            labels += record.getResource().getPropertiesCount()
                    + record.getResource().getRequiredTagsCount()
                    + record.getResourcePolicy().getPropertiesCount()
                    + record.getResourcePolicy().getRequiredTagsCount()
                    + record.getBroker().getTagsCount()
                    + record.getBroker().getEndpointsCount()
                    + record.getBrokerEndpoints().getEndpointsCount()
                    + record.getBrokerTraits().getTags().getTagsCount();
        }
        return OVERHEAD_BYTES
                + labels * MetadataSize.LABEL_BYTES
                + checkpoints * CHECKPOINT_BYTES
                + batch.getSerializedSize();
    }

    private int slot(long offset) {
        return (int) (offset % slots.length);
    }

    /** The offset after the newest batch that watchers may see. */
    long nextOffset() {
        synchronized (this) {
            if (started) {
                return next;
            }
        }
        return log.image().nextOffset();
    }

    /** The id of the log; empty while it has no batch. */
    OptionalLong logId() {
        MetadataImage image = image();
        return image.nextOffset() == 0 ? OptionalLong.empty() : OptionalLong.of(image.logId());
    }

    /** True if every batch from {@code offset} on is here, or still to come. */
    boolean reaches(long offset) {
        synchronized (this) {
            if (started) {
                return offset >= first;
            }
        }
        return offset >= log.image().nextOffset();
    }

    /** Batches from {@code offset} on, up to {@code limitBytes} but at least one if there is one. */
    synchronized List<Batch> read(long offset, int limitBytes) {
        List<Batch> batches = new ArrayList<>();
        long size = 0;
        for (long o = offset; o >= first && o < next; o++) {
            Batch batch = held(o);
            size += batch.getSerializedSize();
            if (size > limitBytes && !batches.isEmpty()) {
                break;
            }
            batches.add(batch);
        }
        return batches;
    }

    /** The newest image. The log's own is empty while the log starts or stops, although it notifies its listeners then. */
    MetadataImage image() {
        MetadataImage current = log.image();
        MetadataImage last = announced;
        return current.nextOffset() > last.nextOffset() ? current : last;
    }

    /** For watchers that need only what concerns one broker. */
    ExcerptTracker excerpts() {
        return excerpts;
    }
}
