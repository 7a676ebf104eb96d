package io.muster.metadata.image.excerpt;

import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tracks pending image changes for each broker that reads excerpts. Changes are coalesced, so a slow reader costs no more than a fast one: it receives only the latest state. Thread-safe. */
public final class ExcerptTracker {
    private final Supplier<MetadataImage> newest;
    /** The image that the readers' pending changes lead to. */
    private @Nullable MetadataImage image;

    private final Map<Integer, List<Reader>> readers = new HashMap<>();

    /** @param newest supplies the voter's image until the first change arrives */
    public ExcerptTracker(Supplier<MetadataImage> newest) {
        this.newest = newest;
    }

    /** Records an applied batch. Call in log order. */
    public synchronized void applied(Applied applied) {
        if (readers.isEmpty()) {
            image = applied.after();
            return;
        }
        if (applied.after().nextOffset() <= image().nextOffset()) {
            return; // already included in the initial image
        }
        image = applied.after();
        markDirty(applied.delta(), applied.after());
    }

    /** Replaces the image; every reader then receives a full excerpt. */
    public synchronized void replaced(MetadataImage loaded) {
        image = loaded;
        readers.values().forEach(same -> same.forEach(Reader::reset));
    }

    /** The number of brokers that read excerpts here. */
    public synchronized int brokerCount() {
        return readers.size();
    }

    private MetadataImage image() {
        if (image == null) {
            image = newest.get();
        }
        return image;
    }

    private void markDirty(ImageDelta delta, MetadataImage after) {
        for (ImageDelta.PartitionChange change : delta.partitions()) {
            resetIfHidden(change.before(), change.after());
            markDirty(change.before(), change.after());
            markDirty(change.after(), change.before());
        }
        for (int slot : delta.suspects()) {
            if (after.isUsed(slot)) {
                markDirty(after.partitionAt(slot), null);
            }
        }
        for (List<Reader> same : readers.values()) {
            for (Reader reader : same) {
                for (ImageDelta.BrokerChange change : delta.brokers()) {
                    reader.markDirty(change);
                }
                delta.altered().forEach(resource -> reader.changes.alteredResources.add(resource.id()));
                delta.removed().forEach(resource -> reader.changes.removedResources.add(resource.id()));
            }
        }
    }

    /**
     * A durable replica that is added again, or leaves the ready set, needs another {@code prepare}. If its broker has not read that it was
     * removed or became ready, the latest state looks like the one that it knows. It then gets a full excerpt, after which it repeats such calls.
     */
    private void resetIfHidden(@Nullable PartitionState before, @Nullable PartitionState after) {
        if (before == null
                || after == null
                || !after.resource().isDurable()
                || after.resource().isReplicated()) {
            return;
        }
        for (int broker : before.replicas()) {
            if (!after.hasReplica(broker) || (after.isReady(broker) && !before.isReady(broker))) {
                readersOf(broker).forEach(reader -> reader.changes.readyOrRemoved.add(after.slot()));
            }
        }
        for (int broker : after.replicas()) {
            if (!after.isReady(broker)) {
                readersOf(broker).stream()
                        .filter(reader -> reader.changes.readyOrRemoved.contains(after.slot()))
                        .forEach(Reader::reset);
            }
        }
    }

    private List<Reader> readersOf(int broker) {
        return readers.getOrDefault(broker, List.of());
    }

    /** Marks a partition dirty for each broker whose view of it differs from {@code other}. */
    private void markDirty(@Nullable PartitionState state, @Nullable PartitionState other) {
        if (state == null) {
            return;
        }
        for (int i = 0; i < state.replicaCount(); i++) {
            int broker = state.replica(i);
            if (other == null || !state.isSameTo(broker, other)) {
                markDirty(broker, state.slot());
            }
        }
        if (state.releasing() != PartitionState.NONE) {
            markDirty(state.releasing(), state.slot());
        }
    }

    private void markDirty(int broker, int slot) {
        readersOf(broker).forEach(reader -> reader.changes.slots.add(slot));
    }

    /** Opens a reader for {@code broker}.
     *
     * @param from the broker's current offset; the reader returns nothing until this voter has reached it
     */
    public synchronized Reader read(int broker, long from) {
        Reader reader = new Reader(broker, Math.max(1, from));
        readers.computeIfAbsent(broker, id -> new ArrayList<>()).add(reader);
        return reader;
    }

    /** One broker's cursor. Not thread-safe. If {@link #next} fails, the pending changes are lost and the reader must be discarded. */
    public final class Reader implements AutoCloseable {
        private final int broker;
        private final long from;
        /** Guarded by the tracker's lock. */
        private ExcerptChanges changes = new ExcerptChanges(true);
        /** Whether this broker's own registration or state has changed. Guarded by the tracker's lock. */
        private boolean selfChanged;

        private @Nullable ExcerptWriter writer;
        private long readOffset = -1;

        private Reader(int broker, long from) {
            this.broker = broker;
            this.from = from;
        }

        private void reset() {
            changes = new ExcerptChanges(true);
        }

        private void markDirty(ImageDelta.BrokerChange change) {
            Broker either = change.after() == null ? change.before() : change.after();
            if (either != null) {
                changes.brokers.add(either.id());
                selfChanged |= either.id() == broker;
            }
        }

        /** Whether a pending change affects this broker itself. */
        public boolean isUrgent() {
            synchronized (ExcerptTracker.this) {
                return writer != null || changes.whole || selfChanged || !changes.slots.isEmpty();
            }
        }

        /** Whether the log has advanced or an excerpt is partly read. An empty log has no excerpts. */
        public boolean hasNext() {
            synchronized (ExcerptTracker.this) {
                long newest = image().nextOffset();
                return writer != null || (newest >= from && (changes.whole || readOffset < newest));
            }
        }

        /** Returns the next chunk of the current excerpt, or starts a new excerpt from the pending changes. */
        public Excerpt next() {
            ExcerptWriter writing = writer == null ? begin() : writer;
            Excerpt piece = writing.next();
            writer = writing.hasNext() ? writing : null;
            return piece;
        }

        private ExcerptWriter begin() {
            MetadataImage now;
            ExcerptChanges pending;
            synchronized (ExcerptTracker.this) {
                now = image();
                pending = changes;
                changes = new ExcerptChanges(false);
                changes.revocations = now.revocations();
                selfChanged = false;
            }
            long after = readOffset;
            readOffset = now.nextOffset();
            return pending.whole ? ExcerptWriter.whole(now, broker) : ExcerptWriter.of(pending, after, now, broker);
        }

        /** The offset reached once the current excerpt is fully read; initially -1. */
        public long readOffset() {
            return readOffset;
        }

        /** Stops tracking changes for this reader. */
        @Override
        public void close() {
            synchronized (ExcerptTracker.this) {
                List<Reader> same = readers.get(broker);
                if (same != null && same.remove(this) && same.isEmpty()) {
                    readers.remove(broker);
                }
            }
        }
    }
}
