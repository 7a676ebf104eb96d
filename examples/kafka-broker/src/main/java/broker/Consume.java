package broker;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import log.Leadership;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Serves committed records and their offsets from the leader. */
final class Consume {
    private final Partitions partitions;

    Consume(Partitions partitions) {
        this.partitions = partitions;
    }

    /** Responds when it has {@code fetch.min.bytes} or an error, or after {@code fetch.max.wait.ms}. */
    FetchResponseData fetch(FetchRequest request) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.maxWait());
        while (true) {
            long commits = partitions.commits();
            FetchResponseData response = new FetchResponseData();
            int bytes = 0;
            boolean hasError = false;
            for (FetchTopic topic : request.data().topics()) {
                FetchableTopicResponse results = new FetchableTopicResponse().setTopic(topic.topic());
                response.responses().add(results);
                for (FetchPartition wanted : topic.partitions()) {
                    int room = Math.min(wanted.partitionMaxBytes(), request.maxBytes() - bytes);
                    PartitionData result = fetch(topic.topic(), wanted, room, bytes == 0);
                    results.partitions().add(result);
                    bytes += FetchResponse.recordsSize(result);
                    hasError |= result.errorCode() != Errors.NONE.code();
                }
            }
            if (hasError || bytes >= request.minBytes() || System.nanoTime() - deadlineNs >= 0) {
                return response;
            }
            partitions.awaitCommit(commits, deadlineNs);
        }
    }

    /** @param isFirst whether its first record may exceed {@code room}, so that the consumer makes progress */
    private PartitionData fetch(String topic, FetchPartition wanted, int room, boolean isFirst) {
        try {
            Leadership leader = partitions.led(topic, wanted.partition());
            long offset = wanted.fetchOffset();
            if (offset < 0 || offset > leader.end()) {
                throw Errors.OFFSET_OUT_OF_RANGE.exception();
            }
            if (offset >= leader.highWatermark() && !leader.knowsHighWatermark()) {
                throw Errors.REPLICA_NOT_AVAILABLE.exception(); // or the consumer would take this for the end
            }
            MemoryRecords records = read(leader, offset, room, isFirst);
            long highWatermark = leader.highWatermark();
            return new PartitionData()
                    .setPartitionIndex(wanted.partition())
                    .setHighWatermark(highWatermark)
                    .setLastStableOffset(highWatermark)
                    .setLogStartOffset(0)
                    .setRecords(records);
        } catch (ApiException e) {
            return FetchResponse.partitionResponse(wanted.partition(), Errors.forException(e));
        }
    }

    private static MemoryRecords read(Leadership leader, long offset, int room, boolean isFirst) {
        List<RecordBatch> batches = new ArrayList<>();
        int bytes = 0;
        for (Iterator<RecordBatch> all = batches(leader, offset).iterator(); all.hasNext(); ) {
            RecordBatch batch = all.next();
            if (bytes + batch.sizeInBytes() > room && !(isFirst && batches.isEmpty())) {
                break;
            }
            batches.add(batch);
            bytes += batch.sizeInBytes();
        }
        ByteBuffer records = ByteBuffer.allocate(bytes);
        batches.forEach(batch -> batch.writeTo(records));
        return MemoryRecords.readableRecords(records.flip());
    }

    /** The committed records from {@code offset} on. They are decoded on demand. */
    private static Stream<RecordBatch> batches(Leadership leader, long offset) {
        return LongStream.range(offset, leader.highWatermark())
                .mapToObj(each -> StoredRecords.decode(leader.read(each), each));
    }

    ListOffsetsResponseData listOffsets(ListOffsetsRequest request) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse results = new ListOffsetsTopicResponse().setName(topic.name());
            response.topics().add(results);
            for (ListOffsetsPartition wanted : topic.partitions()) {
                ListOffsetsPartitionResponse result = new ListOffsetsPartitionResponse();
                try {
                    result = offsetAt(partitions.led(topic.name(), wanted.partitionIndex()), wanted.timestamp());
                } catch (ApiException e) {
                    result.setErrorCode(Errors.forException(e).code());
                }
                results.partitions().add(result.setPartitionIndex(wanted.partitionIndex()));
            }
        }
        return response;
    }

    /** The offset stays -1 if no record is as late as the timestamp. */
    private static ListOffsetsPartitionResponse offsetAt(Leadership leader, long timestamp) {
        ListOffsetsPartitionResponse result = new ListOffsetsPartitionResponse();
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            return result.setOffset(0);
        } else if (!leader.knowsHighWatermark()) {
            throw Errors.LEADER_NOT_AVAILABLE.exception();
        } else if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return result.setOffset(leader.highWatermark());
        }
        return batches(leader, 0)
                .filter(batch -> batch.maxTimestamp() >= timestamp)
                .findFirst()
                .map(batch -> result.setOffset(batch.lastOffset()).setTimestamp(batch.maxTimestamp()))
                .orElse(result);
    }
}
