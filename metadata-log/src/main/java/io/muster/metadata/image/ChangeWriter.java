package io.muster.metadata.image;

import static io.muster.log.v1.PartitionChangesRecord.ADDING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.ELIGIBLE_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.LEADERS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.MISSING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.READY_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.RELEASING_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REMOVING_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REPLICAS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.REPLICA_COUNTS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.TARGETS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.UNFLUSHED_MASKS_FIELD_NUMBER;
import static io.muster.log.v1.PartitionChangesRecord.WRITTEN_FIELD_NUMBER;

import io.muster.log.v1.PartitionChangesRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes partition changes as packed columns, in two passes over the rows: {@link #look} for every row, {@link #begin},
 * then {@link #write} for every row. A column without changes is omitted. If there are at least {@link #FEWEST_TO_PACK}
 * rows, a column with the same value in every row contains it only once, and consecutive slots are written as runs. Not
 * thread-safe; use one for each record.
 */
final class ChangeWriter {
    /** Records with fewer rows are small anyway, and easier to read if every row has its values. */
    static final int FEWEST_TO_PACK = 64;

    private final PartitionChangesRecord.Builder record = PartitionChangesRecord.newBuilder();
    /** Columns that some row changes, by bits of their field numbers. */
    private int changed;
    /** Columns with more than one value. */
    private int varied;

    private int rows;
    private int runs;
    private boolean inRuns;
    private int previousSlot;
    private @Nullable PartitionState first;
    private boolean firstHasNewReplicas;

    void look(PartitionState before, PartitionState after) {
        boolean newReplicas = hasNewReplicas(before, after);
        changed |= bit(LEADERS_FIELD_NUMBER, before.leader() != after.leader())
                | bit(READY_MASKS_FIELD_NUMBER, newReplicas || before.readyMask() != after.readyMask())
                | bit(ELIGIBLE_MASKS_FIELD_NUMBER, before.eligibleMask() != after.eligibleMask())
                | bit(MISSING_MASKS_FIELD_NUMBER, before.missingMask() != after.missingMask())
                | bit(UNFLUSHED_MASKS_FIELD_NUMBER, before.unflushedMask() != after.unflushedMask())
                | bit(WRITTEN_FIELD_NUMBER, before.isWritten() != after.isWritten())
                | bit(RELEASING_FIELD_NUMBER, before.releasing() != after.releasing())
                | bit(TARGETS_FIELD_NUMBER, before.target() != after.target())
                | bit(REPLICAS_FIELD_NUMBER, newReplicas)
                | bit(REPLICA_COUNTS_FIELD_NUMBER, newReplicas)
                | bit(ADDING_MASKS_FIELD_NUMBER, newReplicas || before.addingMask() != after.addingMask())
                | bit(REMOVING_MASKS_FIELD_NUMBER, newReplicas || before.removingMask() != after.removingMask());
        PartitionState one = first;
        if (one == null) {
            first = after;
            firstHasNewReplicas = newReplicas;
            runs = 1;
        } else {
            boolean otherLists = newReplicas != firstHasNewReplicas
                    || (newReplicas && !Arrays.equals(one.sharedReplicas(), after.sharedReplicas()));
            varied |= bit(LEADERS_FIELD_NUMBER, one.leader() != after.leader())
                    | bit(READY_MASKS_FIELD_NUMBER, one.readyMask() != after.readyMask())
                    | bit(ELIGIBLE_MASKS_FIELD_NUMBER, one.eligibleMask() != after.eligibleMask())
                    | bit(MISSING_MASKS_FIELD_NUMBER, one.missingMask() != after.missingMask())
                    | bit(UNFLUSHED_MASKS_FIELD_NUMBER, one.unflushedMask() != after.unflushedMask())
                    | bit(WRITTEN_FIELD_NUMBER, one.isWritten() != after.isWritten())
                    | bit(RELEASING_FIELD_NUMBER, one.releasing() != after.releasing())
                    | bit(TARGETS_FIELD_NUMBER, one.target() != after.target())
                    | bit(REPLICAS_FIELD_NUMBER, otherLists)
                    | bit(REPLICA_COUNTS_FIELD_NUMBER, otherLists)
                    | bit(ADDING_MASKS_FIELD_NUMBER, one.addingMask() != after.addingMask())
                    | bit(REMOVING_MASKS_FIELD_NUMBER, one.removingMask() != after.removingMask());
            runs += after.slot() == previousSlot + 1 ? 0 : 1;
        }
        previousSlot = after.slot();
        rows++;
    }

    private static int bit(int column, boolean isSet) {
        return isSet ? 1 << column : 0;
    }

    private static boolean hasNewReplicas(PartitionState before, PartitionState after) {
        return before.sharedReplicas() != after.sharedReplicas()
                && !Arrays.equals(before.sharedReplicas(), after.sharedReplicas());
    }

    /** Called after {@link #look} has seen all rows. */
    void begin() {
        previousSlot = 0;
        if (rows < FEWEST_TO_PACK) {
            return;
        }
        // A run needs two numbers: its start and its length.
        inRuns = 2 * runs < rows;
        int constant = changed & ~varied;
        record.setConstantColumns(constant);
        PartitionState one = first;
        if (one != null) {
            writeColumns(one, constant, firstHasNewReplicas);
        }
        changed &= ~constant;
    }

    void write(PartitionState before, PartitionState after) {
        writeSlot(after.slot());
        writeColumns(after, changed, (changed & (1 << REPLICAS_FIELD_NUMBER)) != 0 && hasNewReplicas(before, after));
    }

    private void writeSlot(int slot) {
        int runsSoFar = record.getRunLengthsCount();
        if (inRuns && runsSoFar > 0 && slot == previousSlot + 1) {
            record.setRunLengths(runsSoFar - 1, record.getRunLengths(runsSoFar - 1) + 1);
        } else {
            record.addSlotDeltas(slot - previousSlot);
            if (inRuns) {
                record.addRunLengths(1);
            }
        }
        previousSlot = slot;
    }

    private void writeColumns(PartitionState after, int columns, boolean newReplicas) {
        if ((columns & (1 << LEADERS_FIELD_NUMBER)) != 0) {
            record.addLeaders(after.leader());
        }
        if ((columns & (1 << READY_MASKS_FIELD_NUMBER)) != 0) {
            record.addReadyMasks(after.readyMask());
        }
        if ((columns & (1 << ELIGIBLE_MASKS_FIELD_NUMBER)) != 0) {
            record.addEligibleMasks(after.eligibleMask());
        }
        if ((columns & (1 << MISSING_MASKS_FIELD_NUMBER)) != 0) {
            record.addMissingMasks(after.missingMask());
        }
        if ((columns & (1 << UNFLUSHED_MASKS_FIELD_NUMBER)) != 0) {
            record.addUnflushedMasks(after.unflushedMask());
        }
        if ((columns & (1 << WRITTEN_FIELD_NUMBER)) != 0) {
            record.addWritten(after.isWritten());
        }
        if ((columns & (1 << RELEASING_FIELD_NUMBER)) != 0) {
            record.addReleasing(after.releasing());
        }
        if ((columns & (1 << TARGETS_FIELD_NUMBER)) != 0) {
            record.addTargets(after.target());
        }
        if ((columns & (1 << REPLICAS_FIELD_NUMBER)) != 0) {
            record.addReplicaCounts(newReplicas ? after.replicaCount() : 0);
            if (newReplicas) {
                for (int broker : after.sharedReplicas()) {
                    record.addReplicas(broker);
                }
            }
        }
        if ((columns & (1 << ADDING_MASKS_FIELD_NUMBER)) != 0) {
            record.addAddingMasks(after.addingMask());
        }
        if ((columns & (1 << REMOVING_MASKS_FIELD_NUMBER)) != 0) {
            record.addRemovingMasks(after.removingMask());
        }
    }

    PartitionChangesRecord build() {
        return record.build();
    }
}
