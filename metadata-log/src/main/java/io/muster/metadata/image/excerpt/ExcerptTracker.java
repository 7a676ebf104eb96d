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

/**
 * Follows the image of a voter and notes for each broker that reads excerpts what may have changed for it. One that reads slowly
 * costs no more than one that is fast: it gets the newest state of what it has missed, and not every step. Thread-safe.
 */
public final class ExcerptTracker {
    private final Supplier<MetadataImage> newest;
    /** Includes every change that the readers' notes include, and no other. */
    private @Nullable MetadataImage image;

    private final Map<Integer, List<Reader>> readers = new HashMap<>();

    /** @param newest the voter's image, for the time before the first change */
    public ExcerptTracker(Supplier<MetadataImage> newest) {
        this.newest = newest;
    }

    /** The voter has applied a batch. Call this in order. */
    public synchronized void applied(Applied applied) {
        if (readers.isEmpty()) {
            image = applied.after();
            return;
        }
        if (applied.after().nextOffset() <= image().nextOffset()) {
            return; // a reader that came before the first change was given it
        }
        image = applied.after();
        note(applied.delta(), applied.after());
    }

    /** The voter has loaded an image. */
    public synchronized void replaced(MetadataImage loaded) {
        image = loaded;
        readers.values().forEach(same -> same.forEach(Reader::startAgain));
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

    private void note(ImageDelta delta, MetadataImage after) {
        for (ImageDelta.PartitionChange change : delta.partitions()) {
            note(change.before(), change.after());
            note(change.after(), change.before());
        }
        for (int slot : delta.suspects()) {
            if (after.isUsed(slot)) {
                note(after.partitionAt(slot), null);
            }
        }
        for (List<Reader> same : readers.values()) {
            for (Reader reader : same) {
                for (ImageDelta.BrokerChange change : delta.brokers()) {
                    reader.note(change);
                }
                delta.altered().forEach(resource -> reader.changes.alteredResources.add(resource.id()));
                delta.removed().forEach(resource -> reader.changes.removedResources.add(resource.id()));
            }
        }
    }

    /** Notes a partition for all to whom it is not the same as {@code other}. */
    private void note(@Nullable PartitionState state, @Nullable PartitionState other) {
        if (state == null) {
            return;
        }
        for (int broker : state.sharedReplicas()) {
            if (other == null || !state.isSameTo(broker, other)) {
                note(broker, state.slot());
            }
        }
        if (state.releasing() != PartitionState.NONE) {
            note(state.releasing(), state.slot());
        }
    }

    private void note(int broker, int slot) {
        List<Reader> same = readers.get(broker);
        if (same != null) {
            same.forEach(reader -> reader.changes.slots.add(slot));
        }
    }

    /**
     * Begins to read what {@code broker} needs.
     *
     * @param from what the broker has reached: it gets nothing older, however long this voter takes to come so far
     */
    public synchronized Reader read(int broker, long from) {
        Reader reader = new Reader(broker, Math.max(1, from));
        readers.computeIfAbsent(broker, id -> new ArrayList<>()).add(reader);
        return reader;
    }

    /**
     * One reader's place. Its methods are called by one thread at a time. After a failure of {@link #next} the notes are gone, so this
     * reader is of no use any more.
     */
    public final class Reader implements AutoCloseable {
        private final int broker;
        private final long from;
        /** Under the board's lock. */
        private ExcerptChanges changes = new ExcerptChanges(true);
        /** This broker's own registration or state has changed. Under the board's lock. */
        private boolean selfChanged;

        private @Nullable ExcerptWriter writer;
        private long readOffset = -1;

        private Reader(int broker, long from) {
            this.broker = broker;
            this.from = from;
        }

        private void startAgain() {
            changes = new ExcerptChanges(true);
        }

        private void note(ImageDelta.BrokerChange change) {
            Broker either = change.after() == null ? change.before() : change.after();
            if (either != null) {
                changes.brokers.add(either.id());
                selfChanged |= either.id() == broker;
            }
        }

        /** True if there is something to read that concerns this broker, and not only others. */
        public boolean isUrgent() {
            synchronized (ExcerptTracker.this) {
                return writer != null || changes.whole || selfChanged || !changes.slots.isEmpty();
            }
        }

        /** True if the log has gone on, or an excerpt has been read in part. An empty log has no excerpts. */
        public boolean hasNext() {
            synchronized (ExcerptTracker.this) {
                long newest = image().nextOffset();
                return writer != null || (newest >= from && (changes.whole || readOffset < newest));
            }
        }

        /** The next piece: the rest of what has been begun, or else the newest state of everything that was noted. */
        public Excerpt next() {
            ExcerptWriter writing = writer == null ? begin() : writer;
            Excerpt piece = writing.next();
            writer = writing.hasNext() ? writing : null;
            return piece;
        }

        private ExcerptWriter begin() {
            MetadataImage now;
            ExcerptChanges noted;
            synchronized (ExcerptTracker.this) {
                now = image();
                noted = changes;
                changes = new ExcerptChanges(false);
                changes.revocations = now.revocations();
                selfChanged = false;
            }
            long after = readOffset;
            readOffset = now.nextOffset();
            return noted.whole ? ExcerptWriter.whole(now, broker) : ExcerptWriter.of(noted, after, now, broker);
        }

        /** The offset that the reader has reached, or will have when it has read what it has begun; -1 at the start. */
        public long readOffset() {
            return readOffset;
        }

        /** Ends the notes for this reader. */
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
