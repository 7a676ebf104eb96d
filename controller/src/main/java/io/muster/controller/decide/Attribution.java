package io.muster.controller.decide;

import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The operations that one batch advances. They become the actor of its cause, by which the history is filtered: "operation 59",
 * or "operation 59, operation 61" for a shared batch. Not thread-safe.
 */
public final class Attribution {
    private static final Set<CauseKind> STEPS = Set.of(
            CauseKind.OPERATION, CauseKind.BALANCE, CauseKind.REPLACEMENT, CauseKind.READY_CHANGE, CauseKind.HAND_OVER);

    private final Map<Long, OperationRecord> operations = new TreeMap<>();
    private boolean hasOtherChanges;

    /** Finds the open operations whose brokers lose a leadership or a replica through {@code changed}. */
    public Attribution(MetadataImage image, List<PartitionState> changed) {
        for (PartitionState after : changed) {
            PartitionState before = image.partitionAt(after.slot());
            boolean found = false;
            for (OperationRecord operation : image.operations().open()) {
                if (advances(operation, before, after)) {
                    add(operation);
                    found = true;
                }
            }
            hasOtherChanges |= !found;
        }
    }

    /** The operation that a committed batch starts, changes or advances; the oldest, if there are several. */
    public static Optional<Long> operationOf(Applied applied) {
        for (Record record : applied.batch().getRecordsList()) {
            if (record.hasOperation()) {
                long id = record.getOperation().getOperationId();
                return Optional.of(id == 0 ? applied.offset() : id); // a new operation's id is its offset
            }
        }
        CauseKind kind = applied.batch().getCause().getKind();
        if (!STEPS.contains(kind)) {
            return Optional.empty();
        }
        return applied.before().operations().open().stream()
                .filter(open -> applied.delta().partitions().stream()
                        .anyMatch(change -> advances(open, change.before(), change.after())))
                .map(OperationRecord::getOperationId)
                .findFirst()
                .filter(id -> kind != CauseKind.READY_CHANGE
                        || applied.delta().partitions().stream().noneMatch(Attribution::hasFailedReplica));
    }

    /** The operation that one change of a committed batch is a step of. */
    public static Optional<OperationRecord> operationOf(Applied applied, ImageDelta.PartitionChange change) {
        return applied.before().operations().open().stream()
                .filter(open -> STEPS.contains(applied.batch().getCause().getKind())
                        && advances(open, change.before(), change.after())
                        && !hasFailedReplica(change))
                .findFirst();
    }

    /** An eviction or a lost replica is a fault, not a step of an operation. */
    private static boolean hasFailedReplica(ImageDelta.PartitionChange change) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        return before != null
                && after != null
                && Arrays.stream(before.readyBrokers()).anyMatch(id -> after.keeps(id) && !after.isReady(id));
    }

    private static boolean advances(
            OperationRecord operation, @Nullable PartitionState before, @Nullable PartitionState after) {
        return before != null
                && after != null
                && operation.getBrokersList().stream().anyMatch(id -> leaves(id, before, after));
    }

    private static boolean leaves(int broker, PartitionState before, PartitionState after) {
        return before.releasing() == broker
                || (before.leader() == broker && after.leader() != broker)
                || (before.indexOf(broker) == 0 && after.indexOf(broker) != 0)
                || (before.hasReplica(broker) && !after.keeps(broker));
    }

    /** Adds an operation whose own record the batch changes. */
    public void add(OperationRecord operation) {
        operations.put(operation.getOperationId(), operation);
    }

    /** The batch's cause; {@code defaultActor} applies if it advances no operation. */
    public Cause cause(CauseKind kind, String defaultActor, String sentence) {
        String actor = operations.keySet().stream().map(id -> "operation " + id).collect(Collectors.joining(", "));
        return Decision.cause(kind, actor.isEmpty() ? defaultActor : actor, sentence);
    }

    /**
     * "Drain of broker 4", "Drain of broker 4 and balance" or "Balance".
     *
     * @param other the name for changes that belong to no operation
     */
    public String title(String other) {
        if (operations.isEmpty()) {
            return Sentences.begin(other);
        }
        String name = operations.size() == 1
                ? OperationNames.of(operations.values().iterator().next())
                : Sentences.count(operations.size(), "operation");
        return Sentences.begin(hasOtherChanges ? name + " and " + other : name);
    }
}
