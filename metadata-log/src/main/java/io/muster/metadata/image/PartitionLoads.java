package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.PartitionLoadRecord;
import io.muster.metadata.image.resource.LoadSteps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * How heavy partitions are, in {@linkplain LoadSteps steps}, by the word of the application that leads them. Only what differs from a
 * normal partition is stored. Immutable to its users.
 */
public final class PartitionLoads {
    static final PartitionLoads EMPTY = new PartitionLoads(new TreeMap<>());

    /** By load; the sets are disjoint and never empty. */
    private final TreeMap<Integer, RoaringBitmap> slots;

    private PartitionLoads(TreeMap<Integer, RoaringBitmap> slots) {
        this.slots = slots;
    }

    /** True if every partition is a normal one. */
    public boolean isEmpty() {
        return slots.isEmpty();
    }

    /** The load of the partition at a slot, in hundredths of a normal one. */
    public int of(int slot) {
        for (Map.Entry<Integer, RoaringBitmap> entry : slots.entrySet()) {
            if (entry.getValue().contains(slot)) {
                return entry.getKey();
            }
        }
        return LoadSteps.NORMAL;
    }

    /** The loads of the first {@code size} slots, which must include all used ones. Faster than {@link #of} for each. */
    public int[] bySlot(int size) {
        int[] loads = new int[size];
        Arrays.fill(loads, LoadSteps.NORMAL);
        slots.forEach((load, each) -> each.forEach((int slot) -> loads[slot] = load));
        return loads;
    }

    /** What {@code record} says counts from now on. */
    PartitionLoads with(PartitionLoadRecord record) {
        int load = load(record);
        check(
                LoadSteps.isStep(load) && LoadSteps.nearestCoarse(load) == record.getLoad(),
                "a partition load of %d is not a valid load step",
                load);
        RoaringBitmap changed = new RoaringBitmap();
        slots(record).forEach(changed::add);
        TreeMap<Integer, RoaringBitmap> next = without(changed).slots;
        if (load != LoadSteps.NORMAL && !changed.isEmpty()) {
            next.merge(load, changed, (a, b) -> RoaringBitmap.or(a, b));
        }
        return new PartitionLoads(next);
    }

    /** These slots are normal, or free. */
    PartitionLoads without(RoaringBitmap gone) {
        TreeMap<Integer, RoaringBitmap> next = new TreeMap<>();
        slots.forEach((load, each) -> {
            RoaringBitmap rest = RoaringBitmap.intersects(each, gone) ? RoaringBitmap.andNot(each, gone) : each;
            if (!rest.isEmpty()) {
                next.put(load, rest);
            }
        });
        return new PartitionLoads(next);
    }

    /** A record for each load. */
    List<PartitionLoadRecord> toRecords() {
        List<PartitionLoadRecord> records = new ArrayList<>();
        slots.forEach((load, each) -> records.add(record(load, each)));
        return records;
    }

    /** The step that a record gives its partitions. */
    public static int load(PartitionLoadRecord record) {
        return record.getFineLoad() != 0 ? record.getFineLoad() : record.getLoad();
    }

    /** The slots that a record is about, in order. */
    public static IntStream slots(PartitionLoadRecord record) {
        int[] slots =
                record.getSlotDeltasList().stream().mapToInt(Integer::intValue).toArray();
        Arrays.parallelPrefix(slots, Integer::sum);
        return Arrays.stream(slots);
    }

    /** The partitions at these slots have this load. */
    public static PartitionLoadRecord record(int load, RoaringBitmap slots) {
        int coarse = LoadSteps.nearestCoarse(load);
        PartitionLoadRecord.Builder record =
                PartitionLoadRecord.newBuilder().setLoad(coarse).setFineLoad(load == coarse ? 0 : load);
        int previous = 0;
        PeekableIntIterator next = slots.getIntIterator();
        while (next.hasNext()) {
            int slot = next.next();
            record.addSlotDeltas(slot - previous);
            previous = slot;
        }
        return record.build();
    }
}
