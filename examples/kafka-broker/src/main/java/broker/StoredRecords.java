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
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * The log stores text. Each record becomes one entry, so that its offset is the entry's position: an uncompressed batch
 * of one record, in Base64.
 */
final class StoredRecords {
    /** In Base64, this fits the lines that followers fetch. */
    private static final int RECORD_BYTES_MAX = 16 << 10;

    private static final int BATCH_BYTES_MAX = 16 << 20;

    private StoredRecords() {}

    /** Throws a {@code KafkaException} if the records are corrupt, too large, or need a producer id. */
    static List<String> encode(MemoryRecords records) {
        List<String> entries = new ArrayList<>();
        long bytes = 0;
        for (MutableRecordBatch batch : records.batches()) {
            batch.ensureValid();
            if (batch.hasProducerId() || batch.isControlBatch()) {
                throw new InvalidRecordException("Idempotence is not supported. Set enable.idempotence=false.");
            }
            try (CloseableIterator<Record> all = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                while (all.hasNext()) {
                    byte[] single = encode(all.next());
                    bytes += single.length;
                    if (bytes > BATCH_BYTES_MAX) {
                        throw new RecordBatchTooLargeException("A batch expands to over 16 MiB. Lower batch.size.");
                    }
                    entries.add(Base64.getUrlEncoder().withoutPadding().encodeToString(single));
                }
            }
        }
        return entries;
    }

    private static byte[] encode(Record record) {
        if (record.sizeInBytes() > RECORD_BYTES_MAX) {
            throw new RecordTooLargeException("A record has " + record.sizeInBytes() + " bytes; the limit is 16 KiB.");
        }
        return Utils.toArray(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(record))
                .buffer());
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
