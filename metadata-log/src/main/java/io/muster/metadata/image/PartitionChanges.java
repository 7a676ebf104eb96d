package io.muster.metadata.image;

import com.google.protobuf.CodedOutputStream;
import io.muster.log.v1.PartitionChangesRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Partition changes of one batch, collected by slot and written as packed columns. A later change of a partition
 * replaces an earlier one, so a batch contains each partition at most once, and invariant 4 (epochs rise strictly)
 * holds within the batch. Not thread-safe.
 */
public final class PartitionChanges {
    /** A changed partition: its state in the image, and its new state. */
    private static final class Row {
        private final PartitionState before;
        private PartitionState after;

        Row(PartitionState before) {
            this.before = before;
            this.after = before;
        }

        boolean isChange() {
            return after != before;
        }
    }

    /** Bytes of a slot in a column. The table has far fewer than 2^21 slots, and most entries are differences. */
    private static final int SLOT_BYTES = 3;

    private final MetadataImage image;
    /** Decisions visit partitions in order of their slots, so rows usually arrive sorted and need no index. */
    private final List<Row> rows = new ArrayList<>();
    /** An index of the rows, created once they are out of order; empty before. */
    private final IntTable<Row> bySlot = new IntTable<>();

    private boolean ascending = true;
    private int highestSlot = -1;
    private int size;
    private long bytesAtMost;
    /** The largest number of bytes of a broker id in a column. */
    private final int idBytes;

    /** @param image the image that the changes are made against */
    public PartitionChanges(MetadataImage image) {
        this.image = image;
        this.idBytes = CodedOutputStream.computeSInt32SizeNoTag(image.largestBrokerId());
    }

    private int bytes(Row row) {
        int replicas = row.after.replicaCount();
        // A mask has seven replicas in each byte.
        int masks = (row.after.resource().isDurable() ? 7 : 3) * (replicas / 7 + 1);
        int list = row.before.sharedReplicas() == row.after.sharedReplicas() ? 1 : 1 + replicas * idBytes;
        return SLOT_BYTES + 3 * idBytes + masks + list;
    }

    /** The state of a slot with the changes collected so far. */
    public PartitionState get(int slot) {
        Row row = find(slot);
        return row == null ? image.partitionAt(slot) : row.after;
    }

    private @Nullable Row find(int slot) {
        if (slot > highestSlot) {
            return null;
        }
        if (!ascending) {
            return bySlot.get(slot);
        }
        int low = 0;
        int high = rows.size() - 1;
        while (low <= high) {
            int mid = (low + high) >>> 1;
            int there = rows.get(mid).before.slot();
            if (there == slot) {
                return rows.get(mid);
            }
            if (there < slot) {
                low = mid + 1;
            } else {
                high = mid - 1;
            }
        }
        return null;
    }

    /** Starts an edit on top of the changes collected so far. */
    public PartitionEdit edit(int slot) {
        return get(slot).edit();
    }

    public void put(PartitionState after) {
        Row row = row(after.slot());
        int was = row.isChange() ? 1 : 0;
        bytesAtMost -= was == 0 ? 0 : bytes(row);
        row.after = after.equals(row.before) ? row.before : after;
        if (row.isChange()) {
            size += 1 - was;
            bytesAtMost += bytes(row);
        } else {
            size -= was;
        }
    }

    public void put(PartitionEdit edit) {
        put(edit.build());
    }

    private Row row(int slot) {
        Row row = find(slot);
        if (row == null) {
            row = new Row(image.partitionAt(slot));
            rows.add(row);
            if (slot > highestSlot) {
                highestSlot = slot;
            } else if (ascending) {
                ascending = false;
                rows.forEach(each -> bySlot.put(each.before.slot(), each));
            }
            if (!ascending) {
                bySlot.put(slot, row);
            }
        }
        return row;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public int size() {
        return size;
    }

    /** The changed partitions by slot. */
    public List<PartitionState> states() {
        List<PartitionState> states = new ArrayList<>(size);
        for (Row row : changedRows()) {
            states.add(row.after);
        }
        return states;
    }

    private List<Row> changedRows() {
        if (ascending && size == rows.size()) {
            return rows;
        }
        return rows.stream()
                .filter(Row::isChange)
                .sorted(Comparator.comparingInt(row -> row.before.slot()))
                .toList();
    }

    /** The changes as one record; see {@link ChangeWriter}. */
    public PartitionChangesRecord toRecord() {
        ChangeWriter writer = new ChangeWriter();
        List<Row> changed = changedRows();
        for (Row row : changed) {
            writer.look(row.before, row.after);
        }
        writer.begin();
        for (Row row : changed) {
            writer.write(row.before, row.after);
        }
        return writer.build();
    }

    /**
     * An upper limit for the bytes of {@link #toRecord}: the size if every row had an entry in every column. The record
     * may be much smaller but is never larger.
     */
    public long bytesAtMost() {
        return bytesAtMost;
    }

    /** Adds {@code state} to a snapshot record, every column filled. */
    public static void appendWhole(PartitionChangesRecord.Builder record, PartitionState state, int previousSlot) {
        record.addSlotDeltas(state.slot() - previousSlot)
                .addLeaders(state.leader())
                .addReadyMasks(state.readyMask())
                .addReleasing(state.releasing())
                .addTargets(state.target())
                .addReplicaCounts(state.replicaCount())
                .addAddingMasks(state.addingMask())
                .addRemovingMasks(state.removingMask())
                .addLeaderEpochs(state.leaderEpoch());
        for (int broker : state.sharedReplicas()) {
            record.addReplicas(broker);
        }
        if (state.resource().isReplicated() || record.getVersionsCount() > 0) {
            // Logs of earlier format levels have no such resource, and must not get these columns.
            while (record.getVersionsCount() < record.getSlotDeltasCount() - 1) {
                record.addEligibleMasks(0).addVersions(0);
            }
            record.addEligibleMasks(state.eligibleMask()).addVersions(state.version());
        }
        if ((state.missingMask() | state.unflushedMask()) != 0 || state.isWritten() || record.getWrittenCount() > 0) {
            while (record.getWrittenCount() < record.getSlotDeltasCount() - 1) {
                record.addMissingMasks(0).addUnflushedMasks(0).addWritten(false);
            }
            record.addMissingMasks(state.missingMask())
                    .addUnflushedMasks(state.unflushedMask())
                    .addWritten(state.isWritten());
        }
    }
}
