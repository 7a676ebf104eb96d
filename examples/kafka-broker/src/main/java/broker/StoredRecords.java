package broker;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * The log stores text. Each record becomes one entry, so that its offset is the entry's position: an uncompressed batch
 * of one record, in Base64. It has the id, epoch and sequence number of an idempotent producer.
 */
final class StoredRecords {
    /** Kafka's default {@code message.max.bytes}, which includes the header of the batch. */
    private static final int RECORD_BYTES_MAX = 1_048_588;

    private static final int BATCH_BYTES_MAX = 16 << 20;

    private StoredRecords() {}

    /** Throws a {@code KafkaException} if the records are corrupt, too large, or transactional. */
    static List<String> encode(MemoryRecords records) {
        List<String> entries = new ArrayList<>();
        long bytes = 0;
        for (MutableRecordBatch batch : records.batches()) {
            batch.ensureValid();
            if (batch.isTransactional() || batch.isControlBatch()) {
                throw new InvalidRecordException("Transactions are not supported. Remove transactional.id.");
            }
            if (batch.hasProducerId() && (batch.producerEpoch() < 0 || batch.baseSequence() < 0)) {
                throw new InvalidRecordException("A batch with a producer id needs an epoch and a sequence number.");
            }
            try (CloseableIterator<Record> all = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                while (all.hasNext()) {
                    byte[] single = encode(batch, entries.size(), all.next());
                    bytes += single.length;
                    if (bytes > BATCH_BYTES_MAX) {
                        throw new RecordBatchTooLargeException("A batch expands to over 16 MiB. Lower batch.size.");
                    }
                    entries.add(Base64.getUrlEncoder().withoutPadding().encodeToString(single));
                }
            }
        }
        if (entries.isEmpty()) {
            throw new InvalidRecordException("The request has no records.");
        }
        return entries;
    }

    private static byte[] encode(RecordBatch batch, int index, Record record) {
        SimpleRecord copy = new SimpleRecord(record);
        MemoryRecords single = batch.hasProducerId()
                ? MemoryRecords.withIdempotentRecords(
                        Compression.NONE, batch.producerId(), batch.producerEpoch(), batch.baseSequence() + index, copy)
                : MemoryRecords.withRecords(Compression.NONE, copy);
        if (single.sizeInBytes() > RECORD_BYTES_MAX) {
            throw new RecordTooLargeException(
                    "A record has " + single.sizeInBytes() + " bytes; the limit is " + RECORD_BYTES_MAX + ".");
        }
        return Utils.toArray(single.buffer());
    }

    /** The batch of an entry. Its offset is not covered by its checksum. */
    static MutableRecordBatch decode(String entry, long offset) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(entry));
        MutableRecordBatch batch =
                MemoryRecords.readableRecords(bytes).batches().iterator().next();
        batch.setLastOffset(offset);
        return batch;
    }
}
