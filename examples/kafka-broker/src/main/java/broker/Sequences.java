package broker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import log.Leadership;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The records that each idempotent producer has in one partition. They are read from the log, so a new leader knows
 * them too. An instance serves one leadership. Not thread-safe.
 */
final class Sequences {
    /**
     * A gap may only mean that this leader has been replaced, and its successor has the missing records. It finds that
     * out within this time, because its followers stop fetching.
     */
    private static final Duration GAP_TIMEOUT = Duration.ofSeconds(5);

    /** The index of an offset is its sequence number. A log in memory is too short for those to wrap around. */
    private record Producer(short epoch, List<Long> offsets) {}

    private final Map<Long, Producer> producers = new HashMap<>();
    private final Map<Long, Long> gapSinceNs = new HashMap<>();
    private long end;

    /**
     * Returns the offsets of the batch's records that the log already has. Those are its first ones: replication may
     * have stopped in the middle of it.
     *
     * @throws ApiException if the batch must not be appended
     */
    List<Long> stored(Leadership leader, RecordBatch batch, int count) {
        catchUp(leader);
        Producer known = producers.get(batch.producerId());
        if (known != null && batch.producerEpoch() < known.epoch()) {
            throw Errors.INVALID_PRODUCER_EPOCH.exception();
        }
        List<Long> offsets = known != null && batch.producerEpoch() == known.epoch() ? known.offsets() : List.of();
        if (batch.baseSequence() > offsets.size()) {
            throw gap(batch.producerId());
        }
        return offsets.subList(batch.baseSequence(), offsets.size()).stream()
                .limit(count)
                .toList();
    }

    /** After OUT_OF_ORDER_SEQUENCE_NUMBER, a producer renumbers its records, and a retry is no longer recognized. */
    private ApiException gap(long producerId) {
        long nowNs = System.nanoTime();
        long sinceNs = gapSinceNs.computeIfAbsent(producerId, id -> nowNs);
        return nowNs - sinceNs < GAP_TIMEOUT.toNanos()
                ? Errors.NOT_LEADER_OR_FOLLOWER.exception("Earlier records of this producer are missing.")
                : Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.exception();
    }

    private void catchUp(Leadership leader) {
        for (long last = leader.end(); end < last; end++) {
            RecordBatch single = StoredRecords.decode(leader.read(end), end);
            if (single.hasProducerId()) {
                if (single.baseSequence() == 0) {
                    producers.put(single.producerId(), new Producer(single.producerEpoch(), new ArrayList<>()));
                }
                producers.get(single.producerId()).offsets().add(end);
                gapSinceNs.remove(single.producerId());
            }
        }
    }
}
