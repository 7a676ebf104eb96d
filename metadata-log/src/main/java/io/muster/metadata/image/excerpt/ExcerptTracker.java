package io.muster.metadata.image.excerpt;

import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Singleton;
import io.muster.rpc.v1.ExcerptScope;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;

/**
 * Tracks pending image changes for each broker that reads excerpts. Changes are coalesced, so a slow reader costs no more than a fast one: it
 * receives only the latest state. Thread-safe.
 *
 * <p>An excerpt has the partitions of which the broker has a replica or a pending release, and the brokers that share a replicated one with it.
 * With a replica of a singleton, it has all brokers. The readiness of other replicas may be stale, because it changes often and does not affect
 * the broker. Replicas of replicated resources do receive every change.
 */
public final class ExcerptTracker {
    private final Supplier<MetadataImage> newest;
    /** The image that the readers' pending changes lead to. */
    private @Nullable MetadataImage image;

    private final Set<Reader> readers = new LinkedHashSet<>();
    /** The readers that get a broker's partitions. */
    private final Map<Integer, Set<Reader>> ofWork = new HashMap<>();
    /** The readers that get a broker's record, but not those of all brokers. */
    private final Map<Integer, Set<Reader>> ofRecord = new HashMap<>();

    private final Set<Reader> ofAllRecords = new LinkedHashSet<>();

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
        readers.forEach(Reader::reset);
    }

    /** The number of open readers. */
    public synchronized int readerCount() {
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
        for (ImageDelta.BrokerChange change : delta.brokers()) {
            Broker either = change.after() == null ? change.before() : change.after();
            if (either != null) {
                ofAllRecords.forEach(reader -> reader.brokerChanged(either.id()));
                ofRecord.getOrDefault(either.id(), Set.of()).forEach(reader -> reader.brokerChanged(either.id()));
            }
        }
        delta.altered()
                .forEach(resource -> readers.forEach(reader -> reader.changes.alteredResources.add(resource.id())));
        delta.removed()
                .forEach(resource -> readers.forEach(reader -> reader.changes.removedResources.add(resource.id())));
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

    private Set<Reader> readersOf(int broker) {
        return ofWork.getOrDefault(broker, Set.of());
    }

    private static void add(Map<Integer, Set<Reader>> index, int broker, Reader reader) {
        index.computeIfAbsent(broker, _ -> new LinkedHashSet<>()).add(reader);
    }

    private static void remove(Map<Integer, Set<Reader>> index, int broker, Reader reader) {
        index.computeIfPresent(broker, (_, same) -> same.remove(reader) && same.isEmpty() ? null : same);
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
    public synchronized Reader read(int broker, ExcerptScope scope, long from) {
        Reader reader = new Reader(broker, scope, Math.max(1, from));
        readers.add(reader);
        if (scope != ExcerptScope.EXCERPT_SCOPE_BROKERS) {
            add(ofWork, broker, reader);
        }
        return reader;
    }

    /** One broker's cursor. Not thread-safe. If {@link #next} fails, the pending changes are lost and the reader must be discarded. */
    public final class Reader implements AutoCloseable {
        private final int broker;
        private final ExcerptScope scope;
        private final long from;
        /** Its keys in {@link #ofRecord}. Guarded by the tracker's lock. */
        private final Set<Integer> peers = new HashSet<>();
        /** Guarded by the tracker's lock. */
        private ExcerptChanges changes = new ExcerptChanges(true);
        /** Whether a broker has changed that it must hear of at once. Guarded by the tracker's lock. */
        private boolean hasUrgentBroker;

        private @Nullable ExcerptWriter writer;
        private long readOffset = -1;

        private Reader(int broker, ExcerptScope scope, long from) {
            this.scope = scope;
            this.broker = broker;
            this.from = from;
        }

        private void reset() {
            changes = new ExcerptChanges(true);
        }

        private void brokerChanged(int id) {
            changes.brokers.add(id);
            hasUrgentBroker |= id == broker || scope == ExcerptScope.EXCERPT_SCOPE_BROKERS;
        }

        /** Whether a pending change affects this broker itself. */
        public boolean isUrgent() {
            synchronized (ExcerptTracker.this) {
                return writer != null || changes.whole || hasUrgentBroker || !changes.slots.isEmpty();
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
                pending = changes.whole ? everything(now) : changes;
                addNeededBrokers(pending, now);
                changes = new ExcerptChanges(false);
                changes.revocations = now.revocations();
                hasUrgentBroker = false;
            }
            long after = readOffset;
            readOffset = now.nextOffset();
            return ExcerptWriter.of(pending, pending.whole ? 0 : after, now, broker);
        }

        private ExcerptChanges everything(MetadataImage now) {
            forgetBrokers();
            ExcerptChanges all = new ExcerptChanges(true);
            if (scope != ExcerptScope.EXCERPT_SCOPE_BROKERS) {
                now.work(broker).addSlotsTo(all.slots);
            }
            if (scope == ExcerptScope.EXCERPT_SCOPE_WORK) {
                follow(broker, all);
            } else {
                followAll(all, now);
            }
            return all;
        }

        /** A replicated partition needs the brokers of its replicas. A singleton's schedule depends on the time zones of all that have its code. */
        private void addNeededBrokers(ExcerptChanges pending, MetadataImage now) {
            for (IntIterator slots = pending.slots.getIntIterator();
                    slots.hasNext() && !ofAllRecords.contains(this); ) {
                int slot = slots.next();
                PartitionState state = now.isUsed(slot) ? now.partitionAt(slot) : null;
                if (state == null || !state.concerns(broker)) {
                    continue;
                }
                if (Singleton.is(state.resource())) {
                    followAll(pending, now);
                } else if (state.resource().isReplicated()) {
                    Arrays.stream(state.replicas()).forEach(id -> follow(id, pending));
                    follow(state.releasing(), pending);
                }
            }
        }

        private void follow(int id, ExcerptChanges pending) {
            if (id != PartitionState.NONE && peers.add(id)) {
                add(ofRecord, id, this);
                pending.brokers.add(id);
            }
        }

        private void followAll(ExcerptChanges pending, MetadataImage now) {
            forgetBrokers();
            ofAllRecords.add(this);
            now.brokers().forEach(each -> pending.brokers.add(each.id()));
        }

        private void forgetBrokers() {
            peers.forEach(id -> remove(ofRecord, id, this));
            peers.clear();
            ofAllRecords.remove(this);
        }

        /** The offset reached once the current excerpt is fully read; initially -1. */
        public long readOffset() {
            return readOffset;
        }

        /** Stops tracking changes for this reader. */
        @Override
        public void close() {
            synchronized (ExcerptTracker.this) {
                readers.remove(this);
                remove(ofWork, broker, this);
                forgetBrokers();
            }
        }
    }
}
