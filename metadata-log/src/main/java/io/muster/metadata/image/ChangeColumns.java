package io.muster.metadata.image;

import static io.muster.log.v1.PartitionChangesRecord.ADDING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.ELIGIBLE_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.LEADERS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.LEADER_EPOCHS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.MISSING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.READY_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.RELEASING_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REMOVING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REPLICAS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REPLICA_COUNTS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.TARGETS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.UNFLUSHED_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.VERSIONS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.WRITTEN_FIELD_NUMBER;
import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.PartitionChangesRecord;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the columns of a {@link PartitionChangesRecord} row by row. Not thread-safe. */
final class ChangeColumns {
    /** Columns that {@code constant_columns} may name. */
    static final int MAY_BE_CONSTANT = 1 << LEADERS_FIELD_NUMBER
            | 1 << READY_MASKS_FIELD_NUMBER
            | 1 << ELIGIBLE_MASKS_FIELD_NUMBER
            | 1 << MISSING_MASKS_FIELD_NUMBER
            | 1 << UNFLUSHED_MASKS_FIELD_NUMBER
            | 1 << WRITTEN_FIELD_NUMBER
            | 1 << RELEASING_FIELD_NUMBER
            | 1 << TARGETS_FIELD_NUMBER
            | 1 << REPLICAS_FIELD_NUMBER
            | 1 << REPLICA_COUNTS_FIELD_NUMBER
            | 1 << ADDING_MASKS_FIELD_NUMBER
            | 1 << REMOVING_MASKS_FIELD_NUMBER;

    private final PartitionChangesRecord record;
    private final int constants;
    private final boolean inRuns;
    private final int rows;
    private int row = -1;
    private int run = -1;
    /** Remaining rows of the current run. */
    private int leftInRun;

    private int slot;
    private int replicaStart;
    private int replicaEnd;
    /** The replica list that all rows share, once it has been created. */
    private int @Nullable [] sharedReplicas;

    ChangeColumns(PartitionChangesRecord record) {
        this.record = record;
        this.constants = record.getConstantColumns();
        this.inRuns = record.getRunLengthsCount() > 0;
        this.rows = inRuns ? rowsOfRuns(record) : record.getSlotDeltasCount();
        check((constants & ~MAY_BE_CONSTANT) == 0, "columns %s cannot be constant", Integer.toBinaryString(constants));
        checkLength(record.getLeadersCount(), LEADERS_FIELD_NUMBER, "leaders");
        checkLength(record.getReadyMasksCount(), READY_MASKS_FIELD_NUMBER, "ready_masks");
        checkLength(record.getReleasingCount(), RELEASING_FIELD_NUMBER, "releasing");
        checkLength(record.getTargetsCount(), TARGETS_FIELD_NUMBER, "targets");
        checkLength(record.getReplicaCountsCount(), REPLICA_COUNTS_FIELD_NUMBER, "replica_counts");
        checkLength(record.getAddingMasksCount(), ADDING_MASKS_FIELD_NUMBER, "adding_masks");
        checkLength(record.getRemovingMasksCount(), REMOVING_MASKS_FIELD_NUMBER, "removing_masks");
        checkLength(record.getLeaderEpochsCount(), LEADER_EPOCHS_FIELD_NUMBER, "leader_epochs");
        checkLength(record.getEligibleMasksCount(), ELIGIBLE_MASKS_FIELD_NUMBER, "eligible_masks");
        checkLength(record.getVersionsCount(), VERSIONS_FIELD_NUMBER, "versions");
        checkLength(record.getMissingMasksCount(), MISSING_MASKS_FIELD_NUMBER, "missing_masks");
        checkLength(record.getUnflushedMasksCount(), UNFLUSHED_MASKS_FIELD_NUMBER, "unflushed_masks");
        checkLength(record.getWrittenCount(), WRITTEN_FIELD_NUMBER, "written");
        check(
                isConstant(REPLICAS_FIELD_NUMBER) == isConstant(REPLICA_COUNTS_FIELD_NUMBER),
                "only one of replicas and replica_counts is constant");
        long replicas = 0;
        for (int i = 0; i < record.getReplicaCountsCount(); i++) {
            int count = record.getReplicaCounts(i);
            check(count >= 0 && count <= PartitionState.MAX_REPLICAS_IN_A_MOVE, "a replica list of length %d", count);
            replicas += count;
        }
        check(replicas == record.getReplicasCount(), "column replicas does not fit replica_counts");
    }

    private static int rowsOfRuns(PartitionChangesRecord record) {
        check(
                record.getRunLengthsCount() == record.getSlotDeltasCount(),
                "%d runs of slots have %d lengths",
                record.getSlotDeltasCount(),
                record.getRunLengthsCount());
        long rows = 0;
        for (int i = 0; i < record.getRunLengthsCount(); i++) {
            if (record.getRunLengths(i) <= 0) {
                throw new InvariantViolation("a run of " + record.getRunLengths(i) + " slots");
            }
            rows += record.getRunLengths(i);
        }
        check(rows <= Integer.MAX_VALUE, "runs of %d slots", rows);
        return (int) rows;
    }

    private boolean isConstant(int column) {
        return (constants & (1 << column)) != 0;
    }

    private void checkLength(int length, int column, String name) {
        int wanted = isConstant(column) ? 1 : rows;
        check(
                length == wanted || (length == 0 && !isConstant(column)),
                "column %s has %d entries for %d partitions",
                name,
                length,
                wanted);
    }

    boolean next() {
        if (++row >= rows) {
            return false;
        }
        if (leftInRun > 0) {
            leftInRun--;
            slot++;
        } else {
            int delta = record.getSlotDeltas(++run);
            if (delta < 0 || (row > 0 && delta == 0)) {
                throw new InvariantViolation("slots do not ascend at row " + row);
            }
            slot += delta;
            leftInRun = inRuns ? record.getRunLengths(run) - 1 : 0;
        }
        if (isConstant(REPLICA_COUNTS_FIELD_NUMBER)) {
            replicaEnd = record.getReplicaCounts(0);
        } else if (record.getReplicaCountsCount() > 0) {
            replicaStart = replicaEnd;
            replicaEnd += record.getReplicaCounts(row);
        }
        return true;
    }

    /** The index of this row's entry in a column. */
    private int in(int column) {
        return isConstant(column) ? 0 : row;
    }

    int slot() {
        return slot;
    }

    /**
     * The state after the change; if a broker becomes the new leader, this is a grant, and {@code offset} becomes its
     * epoch.
     */
    PartitionState applyTo(PartitionState old, long offset) {
        int leader = record.getLeadersCount() == 0 ? old.leader() : record.getLeaders(in(LEADERS_FIELD_NUMBER));
        boolean granted = leader != old.leader() && leader != PartitionState.NONE;
        return withData(state(old.resource(), old, leader, granted ? offset : old.leaderEpoch()), old, offset);
    }

    /** The whole state from a snapshot row. */
    PartitionState whole(Resource resource) {
        check(
                constants == 0
                        && record.getLeadersCount() == rows
                        && record.getReadyMasksCount() == rows
                        && record.getReleasingCount() == rows
                        && record.getTargetsCount() == rows
                        && record.getReplicaCountsCount() == rows
                        && record.getAddingMasksCount() == rows
                        && record.getRemovingMasksCount() == rows
                        && record.getLeaderEpochsCount() == rows
                        && (!resource.isReplicated()
                                || (record.getVersionsCount() == rows && record.getEligibleMasksCount() == rows)),
                "a snapshot row lacks columns");
        PartitionState nothing =
                new PartitionState(resource, resource.partitionAt(slot), new int[0], -1, 0, 0, 0, 0, -1, -1);
        return withData(
                state(resource, nothing, record.getLeaders(row), record.getLeaderEpochs(row)),
                nothing,
                record.getVersionsCount() == 0 ? 0 : record.getVersions(row));
    }

    private PartitionState withData(PartitionState state, PartitionState old, long version) {
        return state.withData(
                record.getEligibleMasksCount() == 0
                        ? old.eligibleMask()
                        : record.getEligibleMasks(in(ELIGIBLE_MASKS_FIELD_NUMBER)),
                version,
                record.getMissingMasksCount() == 0
                        ? old.missingMask()
                        : record.getMissingMasks(in(MISSING_MASKS_FIELD_NUMBER)),
                record.getUnflushedMasksCount() == 0
                        ? old.unflushedMask()
                        : record.getUnflushedMasks(in(UNFLUSHED_MASKS_FIELD_NUMBER)),
                record.getWrittenCount() == 0 ? old.isWritten() : record.getWritten(in(WRITTEN_FIELD_NUMBER)));
    }

    private int[] newReplicas() {
        if (sharedReplicas != null) {
            return sharedReplicas;
        }
        int[] replicas = new int[replicaEnd - replicaStart];
        Arrays.setAll(replicas, i -> record.getReplicas(replicaStart + i));
        if (isConstant(REPLICA_COUNTS_FIELD_NUMBER)) {
            sharedReplicas = replicas;
        }
        return replicas;
    }

    private PartitionState state(Resource resource, PartitionState old, int leader, long leaderEpoch) {
        int[] replicas = old.sharedReplicas();
        if (replicaEnd > replicaStart) {
            replicas = newReplicas();
        }
        return new PartitionState(
                resource,
                old.partition(),
                replicas,
                leader,
                leaderEpoch,
                record.getReadyMasksCount() == 0 ? old.readyMask() : record.getReadyMasks(in(READY_MASKS_FIELD_NUMBER)),
                record.getAddingMasksCount() == 0
                        ? old.addingMask()
                        : record.getAddingMasks(in(ADDING_MASKS_FIELD_NUMBER)),
                record.getRemovingMasksCount() == 0
                        ? old.removingMask()
                        : record.getRemovingMasks(in(REMOVING_MASKS_FIELD_NUMBER)),
                record.getReleasingCount() == 0 ? old.releasing() : record.getReleasing(in(RELEASING_FIELD_NUMBER)),
                record.getTargetsCount() == 0 ? old.target() : record.getTargets(in(TARGETS_FIELD_NUMBER)));
    }
}
