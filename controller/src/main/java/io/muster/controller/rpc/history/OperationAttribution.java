package io.muster.controller.rpc.history;

import io.muster.log.v1.Batch;
import io.muster.log.v1.Record;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads from a batch which operation it belongs to. Stateless. */
final class OperationAttribution {
    /** As {@link io.muster.controller.decide.Attribution} writes it. A shared batch counts for its first operation. */
    private static final Pattern ACTOR = Pattern.compile("operation (\\d{1,18})(,.*)?");

    private OperationAttribution() {}

    static Optional<Long> of(Batch batch) {
        Matcher actor = ACTOR.matcher(batch.getCause().getActor());
        if (actor.matches() && batch.getCause().getRequestId().isEmpty()) {
            return Optional.of(Long.parseLong(actor.group(1)));
        }
        // A new operation has no id yet: it gets the offset of its batch.
        return batch.getRecordsList().stream()
                .filter(Record::hasOperation)
                .map(record -> record.getOperation().getOperationId())
                .map(id -> id == 0 ? batch.getBaseOffset() : id)
                .findFirst();
    }
}
