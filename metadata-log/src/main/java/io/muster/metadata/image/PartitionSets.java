package io.muster.metadata.image;

import io.muster.log.v1.PinRecord;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.SlotRuns;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.organicdesign.fp.collections.PersistentTreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * The slots of partitions that need attention. With these sets, the cost of a timer depends on the number of such
 * partitions, not on the number of all partitions. Immutable to its users.
 */
public final class PartitionSets {
    static final PartitionSets EMPTY = new PartitionSets(
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            new RoaringBitmap(),
            0,
            PersistentTreeMap.empty(),
            PartitionLoads.EMPTY);

    final RoaringBitmap leaderless;
    final RoaringBitmap unsettled;
    final RoaringBitmap notPreferred;
    final RoaringBitmap notReady;
    final RoaringBitmap wrongSize;
    final RoaringBitmap underReplicated;
    final RoaringBitmap belowMinReady;
    final RoaringBitmap maybeDormant;

    /** The partitions that an entry has created, while they have an owner. */
    final RoaringBitmap ownedElections;

    final int pausedLeaderless;
    final PersistentTreeMap<Integer, PinRecord> pins;
    private final PartitionLoads loads;

    PartitionSets(
            RoaringBitmap leaderless,
            RoaringBitmap unsettled,
            RoaringBitmap notPreferred,
            RoaringBitmap notReady,
            RoaringBitmap wrongSize,
            RoaringBitmap underReplicated,
            RoaringBitmap belowMinReady,
            RoaringBitmap maybeDormant,
            RoaringBitmap ownedElections,
            int pausedLeaderless,
            PersistentTreeMap<Integer, PinRecord> pins,
            PartitionLoads loads) {
        this.pins = pins;
        this.loads = loads;
        this.leaderless = leaderless;
        this.unsettled = unsettled;
        this.notPreferred = notPreferred;
        this.notReady = notReady;
        this.wrongSize = wrongSize;
        this.underReplicated = underReplicated;
        this.belowMinReady = belowMinReady;
        this.maybeDormant = maybeDormant;
        this.ownedElections = ownedElections;
        this.pausedLeaderless = pausedLeaderless;
    }

    /** Partitions without a leader, those in a hand-over included. */
    public PrimitiveIterator.OfInt leaderless() {
        return new BrokerWork.SlotIterator(leaderless.getIntIterator());
    }

    /** See {@link PartitionState#mayBeDormant}. */
    public IntStream maybeDormant() {
        return maybeDormant.stream();
    }

    /** Partitions in a hand-over or a replica move. */
    public PrimitiveIterator.OfInt unsettled() {
        return new BrokerWork.SlotIterator(unsettled.getIntIterator());
    }

    /** Partitions whose leader is not the first replica. */
    public PrimitiveIterator.OfInt notPreferred() {
        return new BrokerWork.SlotIterator(notPreferred.getIntIterator());
    }

    /** Partitions that have not all the ready replicas that they have or are to have. */
    public PrimitiveIterator.OfInt notReady() {
        return new BrokerWork.SlotIterator(notReady.getIntIterator());
    }

    /** Partitions that have, or will have after their move, more or fewer replicas than their resource wants since its policy changed. */
    public PrimitiveIterator.OfInt wrongSize() {
        return new BrokerWork.SlotIterator(wrongSize.getIntIterator());
    }

    /** See {@link PartitionState#isUnderReplicated}. */
    public RoaringBitmap copyOfUnderReplicated() {
        return underReplicated.clone();
    }

    /** See {@link #leaderless}. */
    public RoaringBitmap copyOfLeaderless() {
        return leaderless.clone();
    }

    /** See {@link PartitionState#isBelowMinReady}. */
    public PrimitiveIterator.OfInt belowMinReady() {
        return new BrokerWork.SlotIterator(belowMinReady.getIntIterator());
    }

    /** See {@link #notReady}. */
    public boolean isNotReady(int slot) {
        return notReady.contains(slot);
    }

    public int underReplicatedCount() {
        return underReplicated.getCardinality();
    }

    public int belowMinReadyCount() {
        return belowMinReady.getCardinality();
    }

    public int belowMinReadyIn(Resource resource) {
        return count(belowMinReady, resource);
    }

    public boolean isAnyOfWrongSize() {
        return !wrongSize.isEmpty();
    }

    /** Where operators have placed partitions, by slot; few. */
    public Iterable<PinRecord> pins() {
        return pins.values();
    }

    /** True if an operator has placed the partition at the slot. */
    public boolean isPinned(int slot) {
        return !pins.isEmpty() && pins.containsKey(slot);
    }

    /** Empty unless an operator has placed the partition. */
    public List<Integer> pinnedBrokers(int slot) {
        PinRecord pin = pins.isEmpty() ? null : pins.get(slot);
        return pin == null ? List.of() : pin.getReplicasList();
    }

    public int pinnedCount() {
        return pins.size();
    }

    /** Which partitions are heavier or lighter than normal. */
    public PartitionLoads loads() {
        return loads;
    }

    /** How many of the slots are of a resource. */
    public static int count(RoaringBitmap slots, Resource resource) {
        long count = 0;
        for (SlotRuns.Range range : resource.slots().ranges(resource.partitions())) {
            count += slots.rangeCardinality(range.from(), range.to());
        }
        return (int) count;
    }

    /** Partitions of a resource without a leader. */
    public int leaderlessIn(Resource resource) {
        return count(leaderless, resource);
    }

    public int leaderlessCount() {
        return leaderless.getCardinality();
    }

    public int unsettledCount() {
        return unsettled.getCardinality();
    }

    public int notPreferredCount() {
        return notPreferred.getCardinality();
    }

    public int notReadyCount() {
        return notReady.getCardinality();
    }
}
