package io.muster.metadata.image;

import io.muster.metadata.image.resource.Resource;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * The index of one broker's replicas and of what it has still to release. With it, the cost of a decision about a broker depends only
 * on the number of partitions that the broker has. Immutable to its users; takes a few bytes for each replica.
 */
public final class BrokerWork {
    static final BrokerWork EMPTY = new BrokerWork(new RoaringBitmap(), new RoaringBitmap(), 0, 0);

    final RoaringBitmap slots;
    final RoaringBitmap releasing;
    private final int leaders;
    private final long reportsValidFrom;

    BrokerWork(RoaringBitmap slots, RoaringBitmap releasing, int leaders, long reportsValidFrom) {
        this.reportsValidFrom = reportsValidFrom;
        this.slots = slots;
        this.releasing = releasing;
        this.leaders = leaders;
    }

    /** Slots of the partitions with a replica on the broker, ascending. */
    public IntStream replicaSlots() {
        return slots.stream();
    }

    /** Iterates the slots without boxing, ascending. */
    public PrimitiveIterator.OfInt iterator() {
        return new SlotIterator(slots.getIntIterator());
    }

    public int replicas() {
        return slots.getCardinality();
    }

    /** Replicas of partitions of {@code resource}. */
    public int replicasIn(Resource resource) {
        return PartitionSets.count(slots, resource);
    }

    /** True if the broker has a replica of {@code resource}, or must still release one of its partitions. */
    public boolean concerns(Resource resource) {
        return replicasIn(resource) > 0 || PartitionSets.count(releasing, resource) > 0;
    }

    /** Adds the slots of its replicas and of its pending releases. */
    public void addSlotsTo(RoaringBitmap target) {
        target.or(slots);
        target.or(releasing);
    }

    public int leaders() {
        return leaders;
    }

    /** Slots of the partitions that the broker was told to release and has not, ascending; it may hold no replica of them any more. */
    public PrimitiveIterator.OfInt releasing() {
        return new SlotIterator(releasing.getIntIterator());
    }

    public int releasingCount() {
        return releasing.getCardinality();
    }

    /**
     * The offset after the last batch that took a durable replica from the broker or from the ready set, or changed the broker's state. A
     * report from an older image may be about a copy that it has dropped since, or that has missed writes. Not stored: a loaded snapshot has its own offset.
     */
    public long reportsValidFrom() {
        return reportsValidFrom;
    }

    boolean isEmpty() {
        return slots.isEmpty() && releasing.isEmpty() && leaders == 0 && reportsValidFrom == 0;
    }

    static final class SlotIterator implements PrimitiveIterator.OfInt {
        private final PeekableIntIterator inner;

        SlotIterator(PeekableIntIterator inner) {
            this.inner = inner;
        }

        @Override
        public boolean hasNext() {
            return inner.hasNext();
        }

        @Override
        public int nextInt() {
            return inner.next();
        }
    }
}
