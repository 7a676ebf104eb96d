package io.muster.metadata.image.resource;

import java.util.ArrayList;
import java.util.List;

/**
 * The places of a resource's partitions in the image's partition table: runs of consecutive slots, one more each time that the resource
 * grew and the slots behind it were taken.
 *
 * @param first the slot of partition 0
 * @param later where the later runs begin, by partition
 */
public record SlotRuns(int first, List<Run> later) {
    /** The most later runs of a resource: each costs a little whenever its partitions are looked up. */
    public static final int MAX_LATER = 1_000;

    /**
     * From a partition on, slots follow each other.
     *
     * @param partition the first partition of the run
     * @param slot its slot
     */
    public record Run(int partition, int slot) {}

    /** Slots that follow each other, {@code to} excluded. */
    public record Range(int from, int to) {}

    public SlotRuns {
        later = List.copyOf(later);
    }

    /** One run. */
    public static SlotRuns from(int first) {
        return new SlotRuns(first, List.of());
    }

    /** These, and from {@code partition} on another run. */
    SlotRuns then(int partition, int slot) {
        List<Run> runs = new ArrayList<>(later);
        runs.add(new Run(partition, slot));
        return new SlotRuns(first, runs);
    }

    int slotOf(int partition) {
        int low = 0;
        int high = later.size();
        while (low < high) { // the first run that begins behind the partition
            int middle = (low + high) >>> 1;
            if (later.get(middle).partition() <= partition) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0
                ? first + partition
                : later.get(low - 1).slot() + partition - later.get(low - 1).partition();
    }

    /** The slots of the partitions 0 to {@code partitions}. */
    public List<Range> ranges(int partitions) {
        List<Range> ranges = new ArrayList<>();
        int end = partitions;
        for (int i = later.size() - 1; i >= 0; i--) {
            Run run = later.get(i);
            if (run.partition() < end) {
                ranges.add(new Range(run.slot(), run.slot() + end - run.partition()));
                end = run.partition();
            }
        }
        ranges.add(new Range(first, first + end));
        return ranges;
    }

    /** The partition at a slot; -1 if none of the partitions 0 to {@code partitions} is there. */
    int partitionAt(int slot, int partitions) {
        int end = partitions;
        for (int i = later.size() - 1; i >= 0; i--) {
            Run run = later.get(i);
            if (slot >= run.slot() && slot - run.slot() < end - run.partition()) {
                return run.partition() + slot - run.slot();
            }
            end = Math.min(end, run.partition());
        }
        return slot >= first && slot - first < end ? slot - first : -1;
    }
}
