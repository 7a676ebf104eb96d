package broker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import log.Leadership;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;

/** Appends to all partitions of a request, and then waits until their ready replicas have the records. */
final class Produce {
    private record Write(Leadership leader, long end, PartitionProduceResponse result) {}

    private final Partitions partitions;
    private final Map<Leadership, Sequences> sequences = Collections.synchronizedMap(new WeakHashMap<>());

    Produce(Partitions partitions) {
        this.partitions = partitions;
    }

    /** Waits whatever {@code acks} is. */
    ProduceResponseData handle(ProduceRequest request) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeout());
        ProduceResponseData response = new ProduceResponseData();
        List<Write> writes = new ArrayList<>();
        for (TopicProduceData topic : request.data().topicData()) {
            TopicProduceResponse results = new TopicProduceResponse().setName(topic.name());
            response.responses().add(results);
            for (PartitionProduceData data : topic.partitionData()) {
                PartitionProduceResponse result = new PartitionProduceResponse().setIndex(data.index());
                results.partitionResponses().add(result);
                try {
                    writes.add(append(partitions.led(topic.name(), data.index()), entries(request, data), result));
                } catch (ApiException e) {
                    fail(result, Errors.forException(e)).setErrorMessage(e.getMessage());
                }
            }
        }
        for (Write write : writes) {
            awaitCommit(write, deadlineNs);
        }
        partitions.committed();
        return response;
    }

    static boolean hasError(ProduceResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .anyMatch(result -> result.errorCode() != Errors.NONE.code());
    }

    private static List<String> entries(ProduceRequest request, PartitionProduceData data) {
        if (!(data.records() instanceof MemoryRecords records)) {
            throw new InvalidRecordException("The request has no records.");
        }
        try {
            ProduceRequest.validateRecords(request.version(), records);
            return StoredRecords.encode(records);
        } catch (KafkaException e) {
            throw e instanceof ApiException known ? known : new InvalidRecordException("Malformed records: " + e, e);
        }
    }

    private Write append(Leadership leader, List<String> entries, PartitionProduceResponse result) {
        if (!leader.hasMinimum()) {
            throw Errors.NOT_ENOUGH_REPLICAS.exception();
        }
        try {
            RecordBatch first = StoredRecords.decode(entries.get(0), 0);
            if (!first.hasProducerId()) {
                return appendMissing(leader, entries, List.of(), result);
            }
            Sequences known = sequences.computeIfAbsent(leader, unused -> new Sequences());
            synchronized (known) { // a retry may arrive on another connection
                return appendMissing(leader, entries, known.stored(leader, first, entries.size()), result);
            }
        } catch (ApiException refusal) {
            throw refusal;
        } catch (Exception e) { // a failed disk ends the leadership too
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception(e.getMessage());
        }
    }

    /** @param stored the offsets of the first entries, which an earlier attempt has appended */
    private static Write appendMissing(
            Leadership leader, List<String> entries, List<Long> stored, PartitionProduceResponse result)
            throws Exception {
        List<String> missing = entries.subList(stored.size(), entries.size());
        long end = missing.isEmpty() ? stored.getLast() + 1 : leader.append(missing);
        long base = end - entries.size();
        if (!stored.isEmpty() && stored.get(0) != base) {
            // Other records lie between its parts. Producers take this error for a success without offsets.
            return new Write(leader, end, fail(result, Errors.DUPLICATE_SEQUENCE_NUMBER));
        }
        return new Write(leader, end, result.setBaseOffset(base));
    }

    private static void awaitCommit(Write write, long deadlineNs) throws InterruptedException {
        try {
            write.leader().committed(write.end()).get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            fail(write.result(), Errors.REQUEST_TIMED_OUT);
        } catch (ExecutionException e) { // or too few replicas are ready, which the retry then reports
            fail(write.result(), Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private static PartitionProduceResponse fail(PartitionProduceResponse result, Errors error) {
        return result.setErrorCode(error.code()).setBaseOffset(-1);
    }
}
