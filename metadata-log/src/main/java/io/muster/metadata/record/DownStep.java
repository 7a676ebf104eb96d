package io.muster.metadata.record;

import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import java.util.Optional;

/**
 * Rewrites data of one format level in terms of the level below. Clearing a record or chunk drops it. A step must leave data of lower levels
 * unchanged, and keep no state: a watcher can resume at any offset and on any voter.
 */
enum DownStep {
    /** Only brokers act on the policies of level 3. */
    FROM_3 {
        @Override
        void record(Record.Builder record) {
            failures(record).ifPresent(this::policy);
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            failures(chunk).ifPresent(this::policy);
        }

        private void policy(FailurePolicy.Builder policy) {
            policy.clearReleaseTimeoutMs().clearServeWithoutQuorum();
        }
    },

    /** A replicated resource becomes a durable one with the same ready sets. */
    FROM_4 {
        @Override
        void record(Record.Builder record) {
            switch (record.getFactCase()) {
                case BROKER_DATA -> record.clear();
                case BROKER -> record.getBrokerBuilder().clearDataId();
                case PARTITION_CHANGES -> partitions(record.getPartitionChangesBuilder());
                default -> failures(record).ifPresent(FailurePolicy.Builder::clearReplicated);
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            switch (chunk.getContentCase()) {
                case BROKER -> chunk.getBrokerBuilder().clearDataId();
                case PARTITIONS -> partitions(chunk.getPartitionsBuilder());
                default -> failures(chunk).ifPresent(FailurePolicy.Builder::clearReplicated);
            }
        }

        /** Readers reject a constant column that they do not know. */
        private void partitions(PartitionChangesRecord.Builder rows) {
            int eligible = 1 << PartitionChangesRecord.ELIGIBLE_MASKS_FIELD_NUMBER;
            rows.clearEligibleMasks().clearVersions().setConstantColumns(rows.getConstantColumns() & ~eligible);
        }
    },

    /** A forgotten broker becomes a removed one. Readers accept its return: only the controller rejects removed brokers. */
    FROM_5 {
        @Override
        void record(Record.Builder record) {
            switch (record.getFactCase()) {
                case NODE_ID -> record.clear();
                case BROKER -> record.getBrokerBuilder().clearCordonedByBroker();
                case BROKER_REMOVED -> record.getBrokerRemovedBuilder().clearForgotten();
                case CORDON -> record.getCordonBuilder().clearByBroker();
                case OPERATION -> record.getOperationBuilder().clearByBroker();
                default -> {}
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            switch (chunk.getContentCase()) {
                case BROKER -> chunk.getBrokerBuilder().clearCordonedByBroker();
                case REMOVED_BROKER -> chunk.getRemovedBrokerBuilder().clearForgotten();
                case OPERATION -> chunk.getOperationBuilder().clearByBroker();
                default -> {}
            }
        }

        @Override
        void header(SnapshotHeader.Builder header) {
            header.clearLogId().clearLastAssignedNodeId();
        }
    },

    /** Only voters act on lease terms, withdrawals, application versions and requested stops. */
    FROM_6 {
        @Override
        void record(Record.Builder record) {
            record.clearLeaseTerms().clearLeaseWithdrawal();
            if (record.hasBroker()) {
                record.getBrokerBuilder().clearVersion().clearStopRequested();
            }
            if (record.hasBrokerState()) {
                record.getBrokerStateBuilder().clearStopRequested();
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            chunk.clearLeases();
            if (chunk.hasBroker()) {
                chunk.getBrokerBuilder().clearVersion().clearStopRequested();
            }
        }

        @Override
        void batch(Batch.Builder batch) {
            if (batch.getCause().getKind() == CauseKind.LEASE_WITHDRAWAL) {
                batch.getCauseBuilder().setKind(CauseKind.TIMING);
            }
        }
    },
    /** The evidence about partition data, the timeouts of calls and the brokers' workloads do not affect routes. */
    FROM_7 {
        @Override
        void record(Record.Builder record) {
            switch (record.getFactCase()) {
                case UNCLEAN_ELECTION, BROKER_INVENTORY, BROKER_WORKLOAD, PASSED_OVER -> record.clear();
                case BROKER -> record.getBrokerBuilder().clearInventory().clearWorkload();
                case PARTITION_CHANGES -> partitions(record.getPartitionChangesBuilder());
                default -> failures(record).ifPresent(this::policy);
            }
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            switch (chunk.getContentCase()) {
                case BROKER -> chunk.getBrokerBuilder().clearInventory().clearWorkload();
                case PARTITIONS -> partitions(chunk.getPartitionsBuilder());
                default -> failures(chunk).ifPresent(this::policy);
            }
        }

        private void policy(FailurePolicy.Builder policy) {
            policy.clearLeadTimeoutMs().clearPrepareTimeoutMs();
        }

        private void partitions(PartitionChangesRecord.Builder rows) {
            int added = 1 << PartitionChangesRecord.MISSING_MASKS_FIELD_NUMBER
                    | 1 << PartitionChangesRecord.UNFLUSHED_MASKS_FIELD_NUMBER
                    | 1 << PartitionChangesRecord.WRITTEN_FIELD_NUMBER;
            rows.clearMissingMasks()
                    .clearUnflushedMasks()
                    .clearWritten()
                    .setConstantColumns(rows.getConstantColumns() & ~added);
        }
    },

    /** Checkpoints do not affect routes. */
    FROM_8 {
        @Override
        void record(Record.Builder record) {
            record.clearCheckpoints();
        }

        @Override
        void chunk(SnapshotChunk.Builder chunk) {
            chunk.clearCheckpoints();
        }

        @Override
        void header(SnapshotHeader.Builder header) {
            header.clearTrailingCheckpointBatches();
        }

        @Override
        void batch(Batch.Builder batch) {
            if (batch.getCause().getKind() == CauseKind.CHECKPOINT) {
                batch.getCauseBuilder().setKind(CauseKind.CLOCK);
            }
        }
    };

    static DownStep from(int level) {
        return switch (level) {
            case 3 -> FROM_3;
            case 4 -> FROM_4;
            case 5 -> FROM_5;
            case 6 -> FROM_6;
            case 7 -> FROM_7;
            case 8 -> FROM_8;
            default -> throw new IllegalArgumentException("format level " + level + " has no DownStep");
        };
    }

    abstract void record(Record.Builder record);

    abstract void chunk(SnapshotChunk.Builder chunk);

    void header(SnapshotHeader.Builder header) {}

    /** Rewrites everything except the records. */
    void batch(Batch.Builder batch) {}

    private static Optional<FailurePolicy.Builder> failures(Record.Builder record) {
        if (record.getResource().hasFailures()) {
            return Optional.of(record.getResourceBuilder().getFailuresBuilder());
        }
        return record.getResourcePolicy().hasFailures()
                ? Optional.of(record.getResourcePolicyBuilder().getFailuresBuilder())
                : Optional.empty();
    }

    private static Optional<FailurePolicy.Builder> failures(SnapshotChunk.Builder chunk) {
        return chunk.getResource().hasFailures()
                ? Optional.of(chunk.getResourceBuilder().getFailuresBuilder())
                : Optional.empty();
    }
}
