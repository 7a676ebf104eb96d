package io.muster.controller.rpc.history;

import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.PartitionState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Derives the operation that a batch belongs to, which the log does not store. Stateless. */
final class OperationAttribution {
    private static final Set<CauseKind> STEPS =
            Set.of(CauseKind.OPERATION, CauseKind.READY_CHANGE, CauseKind.HAND_OVER);

    private OperationAttribution() {}

    /** The operation that the batch changes, or else the one whose brokers are involved in all of its partition changes. */
    static Optional<Long> of(Applied applied) {
        CauseKind kind = applied.batch().getCause().getKind();
        if (kind != CauseKind.OPERATOR && !STEPS.contains(kind)) {
            return Optional.empty(); // a failure keeps its own row
        }
        List<PartitionChange> changes = applied.delta().partitions();
        return applied.batch().getRecordsList().stream()
                .filter(Record::hasOperation)
                .map(Record::getOperation)
                .findFirst()
                .or(() -> changes.isEmpty() || !STEPS.contains(kind)
                        ? Optional.empty()
                        : applied.before().operations().open().stream()
                                .filter(open -> changes.stream().allMatch(change -> involves(change, open)))
                                .findFirst())
                .map(OperationRecord::getOperationId);
    }

    private static boolean involves(PartitionChange change, OperationRecord operation) {
        PartitionState before = change.before();
        return before != null && operation.getBrokersList().stream().anyMatch(before::concerns);
    }
}
