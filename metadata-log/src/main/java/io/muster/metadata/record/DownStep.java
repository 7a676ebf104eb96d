package io.muster.metadata.record;

import io.muster.log.v1.Batch;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;

/**
 * Rewrites data of one format level in terms of the level below. Clearing a record or chunk drops it. A step must leave data of lower levels
 * unchanged, and keep no state: a watcher can resume at any offset and on any voter.
 */
enum DownStep {
    // One for each level above LogCodec.OLDEST_RUNNING_LEVEL, in order.
    FROM_9 {
        @Override
        void record(Record.Builder record) {
            if (record.getResource().getProofOfDeath() == ProofOfDeath.PROOF_OF_DEATH_ALWAYS) {
                record.getResourceBuilder().clearProofOfDeath();
            }
            if (record.getResourcePolicy().getProofOfDeath() == ProofOfDeath.PROOF_OF_DEATH_ALWAYS) {
                record.getResourcePolicyBuilder().clearProofOfDeath();
            }
            if (record.getBroker().getEntriesCount() > 0) {
                record.getBrokerBuilder().clearEntries();
            }
            if (record.hasCandidacy()) {
                record.clear();
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            if (chunk.getResource().getProofOfDeath() == ProofOfDeath.PROOF_OF_DEATH_ALWAYS) {
                chunk.getResourceBuilder().clearProofOfDeath();
            }
            if (chunk.getBroker().getEntriesCount() > 0) {
                chunk.getBrokerBuilder().clearEntries();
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
