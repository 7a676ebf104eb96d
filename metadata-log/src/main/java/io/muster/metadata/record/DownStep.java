package io.muster.metadata.record;

import io.muster.log.v1.Batch;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;

/**
 * Rewrites data of one format level in terms of the level below. Clearing a record or chunk drops it. A step must leave data of lower levels
 * unchanged, and keep no state: a watcher can resume at any offset and on any voter.
 *
 * <p>There is one constant for each level above {@link LogCodec#OLDEST_RUNNING_LEVEL}, in order.
 */
enum DownStep {
    FROM_10 {
        @Override
        void record(Record.Builder record) {
            if (record.getBroker().getEntryOffsetsCount() > 0) {
                record.getBrokerBuilder().clearEntryOffsets();
            }
            if (record.getResource().getHasJobs()) {
                record.getResourceBuilder().clearHasJobs();
            }
            if (record.hasJobs()) {
                record.clear();
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            if (chunk.getBroker().getEntryOffsetsCount() > 0) {
                chunk.getBrokerBuilder().clearEntryOffsets();
            }
            if (chunk.getResource().getHasJobs()) {
                chunk.getResourceBuilder().clearHasJobs();
            }
        }
    };

    static DownStep from(int level) {
        return values()[level - LogCodec.OLDEST_RUNNING_LEVEL - 1];
    }

    void record(Record.Builder record) {}

    void chunk(SnapshotChunk.Builder chunk) {}

    void header(SnapshotHeader.Builder header) {}

    /** Rewrites everything except the records. */
    void batch(Batch.Builder batch) {}
}
