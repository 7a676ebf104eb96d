package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.Batch;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.organicdesign.fp.collections.PersistentTreeMap;

/**
 * The operations of a cluster, by id: those that go on, and the last ones that have ended. A broker is in one open operation at most.
 * Immutable.
 */
public final class Operations {
    /** The number of ended operations that are kept. */
    public static final int MAX_ENDED = 100;
    /** How long an ended operation is kept, milliseconds. */
    public static final long MAX_ENDED_MS = 30L * 24 * 3600 * 1000;

    static final Operations NONE = new Operations(PersistentTreeMap.empty(), List.of());

    private final PersistentTreeMap<Long, OperationRecord> byId;
    private final List<OperationRecord> open;

    private Operations(PersistentTreeMap<Long, OperationRecord> byId, List<OperationRecord> open) {
        this.byId = byId;
        this.open = open;
    }

    /** All that are known, oldest first. */
    public Iterable<OperationRecord> all() {
        return byId.values();
    }

    /** Those that run or are paused, oldest first; mostly none. */
    public List<OperationRecord> open() {
        return open;
    }

    public Optional<OperationRecord> find(long id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** The open operation that a broker takes part in. */
    public Optional<OperationRecord> openOn(int broker) {
        return open.stream().filter(operation -> concerns(operation, broker)).findFirst();
    }

    /** True if the operation is about the broker, or gives it work. */
    public static boolean concerns(OperationRecord operation, int broker) {
        return operation.getBrokersList().contains(broker)
                || (operation.hasReplacement() && operation.getReplacement() == broker);
    }

    /** True if it runs or is paused. */
    public static boolean isOpen(OperationRecord operation) {
        return isOpen(operation.getState());
    }

    public static boolean isOpen(OperationState state) {
        return state == OperationState.RUNNING || state == OperationState.PAUSED;
    }

    /**
     * Replays a record.
     *
     * @throws InvariantViolation if it goes on with an operation that has ended or never began
     */
    Operations apply(OperationRecord record, Batch batch, long clockMs) {
        boolean begins = record.getOperationId() == 0;
        long id = begins ? batch.getBaseOffset() : record.getOperationId();
        OperationRecord old = byId.get(id);
        check(begins ? old == null : old != null && isOpen(old), "operation %d cannot start or continue", id);
        OperationRecord.Builder now =
                record.toBuilder().setOperationId(id).setEndedMs(isOpen(record) ? 0 : batch.getTimestampMs());
        if (old == null) {
            now.setActor(batch.getCause().getActor())
                    .setStartedMs(batch.getTimestampMs())
                    .setStartedClockMs(clockMs);
        } else {
            now.setActor(old.getActor()).setStartedMs(old.getStartedMs()).setStartedClockMs(old.getStartedClockMs());
        }
        return with(now.build(), batch.getTimestampMs());
    }

    /** Adds an operation or replaces it, and drops those that ended first. */
    Operations with(OperationRecord operation, long nowMs) {
        PersistentTreeMap<Long, OperationRecord> all = byId.assoc(operation.getOperationId(), operation);
        List<OperationRecord> stillOpen = new ArrayList<>();
        List<OperationRecord> ended = new ArrayList<>();
        for (OperationRecord each : all.values()) {
            (isOpen(each) ? stillOpen : ended).add(each);
        }
        ended.sort(
                Comparator.comparingLong(OperationRecord::getEndedMs)); // one that began early may have ended just now
        int surplus = ended.size() - MAX_ENDED;
        for (OperationRecord each : ended) {
            if (surplus > 0 || nowMs - each.getEndedMs() > MAX_ENDED_MS) {
                all = all.without(each.getOperationId());
                surplus--;
            }
        }
        return new Operations(all, List.copyOf(stillOpen));
    }
}
