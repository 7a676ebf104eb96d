package io.muster.metadata.image;

import com.google.protobuf.ByteString;
import io.muster.log.v1.CheckpointsRecord;

/**
 * The value that an owner or an operator has stored for a partition's next owner.
 *
 * @param leaderEpoch of the owner that saved it; 0 if an operator set it
 * @param sequence orders the saves of that leader epoch
 * @param timestampMs wall time of the write, milliseconds since 1970; for people
 */
public record Checkpoint(ByteString value, long leaderEpoch, long sequence, long timestampMs) {
    /** The size limit of a value. */
    public static final int MAX_BYTES = 4096;

    /** Adds a row as snapshots and excerpts have it. */
    public void appendTo(CheckpointsRecord.Builder rows, int slot) {
        rows.addSlots(slot)
                .addValues(value)
                .addLeaderEpochs(leaderEpoch)
                .addSequences(sequence)
                .addTimestampsMs(timestampMs);
    }

    /** Omits the value, which must not reach a log. */
    @Override
    public String toString() {
        return value.size() + " bytes at leader epoch " + leaderEpoch;
    }
}
