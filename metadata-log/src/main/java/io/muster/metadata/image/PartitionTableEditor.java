package io.muster.metadata.image;

import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.PartitionLoadRecord;
import io.muster.log.v1.PinRecord;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.SlotRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.organicdesign.fp.collections.PersistentTreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Edits the partition table and its indexes. Each structure is copied before its first change (the table by structural
 * sharing), so the cost of a batch depends only on what it changes. Not thread-safe.
 */
final class PartitionTableEditor {
    private final MetadataImage before;
    private PartitionTable.@Nullable Edit table;
    private @Nullable RoaringBitmap freeSlots;
    private final PartitionSetsEdit sets;
    private Checkpoints checkpoints;
    private final IntTable<WorkEdit> work = new IntTable<>();
    private final List<WorkEdit> edited = new ArrayList<>();
    private final List<ImageDelta.PartitionChange> changes = new ArrayList<>();
    /** Whether free slots are noted for new partitions; nobody allocates from an excerpt. */
    private final boolean allocates;

    private int size;

    private static final class WorkEdit {
        private final int broker;
        private final BrokerWork base;
        private @Nullable RoaringBitmap copy;
        private @Nullable RoaringBitmap releasing;
        private int leaders;
        private long reportsValidFrom;

        WorkEdit(int broker, BrokerWork base) {
            this.broker = broker;
            this.base = base;
            this.leaders = base.leaders();
            this.reportsValidFrom = base.reportsValidFrom();
        }

        RoaringBitmap writable() {
            if (copy == null) {
                copy = base.slots.clone();
            }
            return copy;
        }

        RoaringBitmap writableReleasing() {
            if (releasing == null) {
                releasing = base.releasing.clone();
            }
            return releasing;
        }

        BrokerWork build() {
            return new BrokerWork(
                    copy == null ? base.slots : copy,
                    releasing == null ? base.releasing : releasing,
                    leaders,
                    reportsValidFrom);
        }
    }

    PartitionTableEditor(MetadataImage before) {
        this.before = before;
        this.sets = new PartitionSetsEdit(before.sets);
        this.checkpoints = before.checkpoints;
        this.allocates = !before.isExcerpt();
        this.size = before.table.size();
    }

    PartitionState get(int slot) {
        PartitionState state = find(slot);
        if (state == null) {
            throw new InvariantViolation("slot " + slot + " holds no partition");
        }
        return state;
    }

    /** The partition at a slot; null if the slot is free or beyond the table. */
    @Nullable
    PartitionState find(int slot) {
        if (slot < 0 || slot >= size) {
            return null;
        }
        return table == null ? before.table.get(slot) : table.get(slot);
    }

    BrokerWork workOf(int broker) {
        WorkEdit edit = work.get(broker);
        return edit == null ? before.work(broker) : edit.build();
    }

    /** Puts a new partition into a free slot, or at the end of the table. */
    void insert(PartitionState state) {
        int slot = state.slot();
        if (slot < 0 || slot > size) {
            throw new InvariantViolation(state + ": slot " + slot + " is beyond the table of " + size);
        }
        if (slot == size) {
            size++;
        } else if (find(slot) != null) {
            throw new InvariantViolation(state + ": slot " + slot + " is in use");
        } else if (allocates) {
            writableFree().remove(slot);
        }
        writableTable().set(slot, state);
        for (int broker : state.sharedReplicas()) {
            edit(broker).writable().add(slot);
        }
        countLeader(state.leader(), 1);
        noteReleasing(PartitionState.NONE, state.releasing(), slot);
        sets.update(slot, null, state);
        changes.add(new ImageDelta.PartitionChange(null, state));
    }

    void replace(PartitionState old, PartitionState state) {
        int slot = old.slot();
        writableTable().set(slot, state);
        if (old.sharedReplicas() != state.sharedReplicas()) {
            for (int broker : old.sharedReplicas()) {
                if (!state.hasReplica(broker)) {
                    edit(broker).writable().remove(slot);
                }
            }
            for (int broker : state.sharedReplicas()) {
                if (!old.hasReplica(broker)) {
                    edit(broker).writable().add(slot);
                }
            }
        }
        if (old.leader() != state.leader()) {
            countLeader(old.leader(), -1);
            countLeader(state.leader(), 1);
        }
        noteReleasing(old.releasing(), state.releasing(), slot);
        sets.update(slot, old, state);
        changes.add(new ImageDelta.PartitionChange(old, state));
    }

    /** See {@link BrokerWork#reportsValidFrom}. */
    void outdateReports(int broker, long offset) {
        edit(broker).reportsValidFrom = offset + 1;
    }

    /** The partitions of a resource know what it is like now. That changes nothing else about them, so it is no change of theirs. */
    void adopt(Resource resource) {
        for (SlotRuns.Range range : resource.slots().ranges(resource.partitions())) {
            for (int slot = range.from(); slot < range.to(); slot++) {
                PartitionState old = find(slot);
                if (old != null && old.resource().id() == resource.id()) {
                    PartitionState state = old.of(resource);
                    writableTable().set(slot, state);
                    sets.update(slot, old, state);
                }
            }
        }
    }

    void remove(int slot) {
        PartitionState old = get(slot);
        writableTable().set(slot, null);
        if (allocates) {
            writableFree().add(slot);
        }
        for (int broker : old.sharedReplicas()) {
            edit(broker).writable().remove(slot);
        }
        countLeader(old.leader(), -1);
        noteReleasing(old.releasing(), PartitionState.NONE, slot);
        sets.update(slot, old, null);
        clearCheckpoint(slot);
        changes.add(new ImageDelta.PartitionChange(old, null));
    }

    /** An operator has placed the partition at a slot, or lets it move again. */
    void pin(PinRecord record) {
        get(record.getSlot()); // it must exist
        sets.pin(record);
    }

    /** Partitions became heavier or lighter. */
    void load(PartitionLoadRecord record) {
        int slot = 0;
        for (int i = 0; i < record.getSlotDeltasCount(); i++) {
            slot += record.getSlotDeltas(i);
            get(slot); // it must exist
        }
        sets.load(record);
    }

    /** @param timestampMs of the batch; rows of a snapshot or an excerpt have their own */
    void checkpoints(CheckpointsRecord record, long timestampMs) {
        int rows = record.getSlotsCount();
        boolean isRestored = record.getTimestampsMsCount() > 0;
        InvariantViolation.check(
                record.getValuesCount() == rows
                        && record.getLeaderEpochsCount() == rows
                        && record.getSequencesCount() == rows
                        && (!isRestored || record.getTimestampsMsCount() == rows),
                "the columns of %d checkpoints differ in length",
                rows);
        for (int i = 0; i < rows; i++) {
            PartitionState state = get(record.getSlots(i));
            long epoch = record.getLeaderEpochs(i);
            if (!isRestored && epoch != 0 && epoch != state.leaderEpoch()) {
                throw new InvariantViolation(state + ": a checkpoint was saved at leader epoch " + epoch);
            }
            checkpoints = checkpoints.with(
                    state.slot(),
                    new Checkpoint(
                            record.getValues(i),
                            epoch,
                            record.getSequences(i),
                            isRestored ? record.getTimestampsMs(i) : timestampMs));
        }
        record.getClearedSlotsList().forEach(this::clearCheckpoint);
    }

    void clearCheckpoint(int slot) {
        checkpoints = checkpoints.without(slot);
    }

    Checkpoints checkpoints() {
        return checkpoints;
    }

    /** Extends the table with free slots to {@code newSize}, if it is shorter. */
    void reserve(int newSize) {
        if (newSize <= size) {
            return;
        }
        if (allocates) {
            writableFree().add((long) size, newSize);
        }
        writableTable().grow(newSize);
        size = newSize;
    }

    private void countLeader(int broker, int by) {
        if (broker != PartitionState.NONE) {
            edit(broker).leaders += by;
        }
    }

    private void noteReleasing(int before, int now, int slot) {
        if (before == now) {
            return;
        }
        if (before != PartitionState.NONE) {
            edit(before).writableReleasing().remove(slot);
        }
        if (now != PartitionState.NONE) {
            edit(now).writableReleasing().add(slot);
        }
    }

    private WorkEdit edit(int broker) {
        WorkEdit edit = work.get(broker);
        if (edit == null) {
            edit = new WorkEdit(broker, before.work(broker));
            work.put(broker, edit);
            edited.add(edit);
        }
        return edit;
    }

    private PartitionTable.Edit writableTable() {
        if (table == null) {
            table = before.table.edit();
        }
        return table;
    }

    private RoaringBitmap writableFree() {
        if (freeSlots == null) {
            freeSlots = before.freeSlots.clone();
        }
        return freeSlots;
    }

    PartitionTable table() {
        return table == null ? before.table : table.build();
    }

    RoaringBitmap freeSlots() {
        return freeSlots == null ? before.freeSlots : freeSlots;
    }

    PartitionSets sets() {
        return sets.build();
    }

    PersistentTreeMap<Integer, BrokerWork> work() {
        PersistentTreeMap<Integer, BrokerWork> next = before.work;
        for (WorkEdit edit : edited) {
            BrokerWork built = edit.build();
            next = built.isEmpty() ? next.without(edit.broker) : next.assoc(edit.broker, built);
        }
        return next;
    }

    List<ImageDelta.PartitionChange> changes() {
        return Collections.unmodifiableList(changes);
    }
}
