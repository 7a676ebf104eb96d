package io.muster.metadata.record;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.Record;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Converts log entries to bytes and back, and enforces their limits. Stateless. */
public final class LogCodec {
    /** The format level of a log that names none. */
    public static final int FIRST_LEVEL = 1;
    /** The lowest format level at which a cluster of this software runs. The controller raises a log of an earlier one. */
    public static final int OLDEST_RUNNING_LEVEL = 9;

    /** The highest format level that this software reads. What is written is the log's own level, a fact in it. */
    public static final int NEWEST_LEVEL = 10;

    /**
     * The largest size of an entry in bytes. For an entry above 4 MB, Ratis fails the request and makes the leader step
     * down, every time. So the size is checked before Ratis gets the entry.
     */
    public static final int MAX_ENTRY_BYTES = 3_500_000;

    private static final Parser<LogEntry> KNOWN_FIELDS = DiscardUnknownFieldsParser.wrap(LogEntry.parser());

    private LogCodec() {}

    /** @throws MusterException INVALID_ARGUMENT if the entry is larger than {@link #MAX_ENTRY_BYTES} */
    public static byte[] encode(LogEntry entry) {
        int size = entry.getSerializedSize();
        if (size > MAX_ENTRY_BYTES) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The change needs a log entry of " + size + " bytes and the limit is " + MAX_ENTRY_BYTES
                            + "; split the change into smaller ones.");
        }
        return entry.toByteArray();
    }

    /**
     * @throws MusterException CORRUPT if the bytes are no entry, of a level above {@link #NEWEST_LEVEL}, or hold a record of
     *     an unknown type or with an unknown field: refused, never skipped
     */
    public static LogEntry decode(ByteBuffer bytes) {
        LogEntry entry;
        boolean hasUnknownFields;
        try {
            // Comparing sizes is much cheaper than searching each record by reflection.
            entry = KNOWN_FIELDS.parseFrom(bytes.duplicate());
            hasUnknownFields = entry.getSerializedSize() != bytes.remaining();
            if (hasUnknownFields) {
                entry = LogEntry.parseFrom(bytes);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new MusterException(ErrorCode.CORRUPT, "A log entry cannot be read: " + e.getMessage(), e);
        }
        if (entry.getFormatLevel() < 1 || entry.getFormatLevel() > NEWEST_LEVEL) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    "The metadata log contains an entry of format level " + entry.getFormatLevel()
                            + " and this version reads 1 to " + NEWEST_LEVEL + "; upgrade this node.");
        }
        for (Batch batch : entry.getBatchesList()) {
            for (Record record : batch.getRecordsList()) {
                // The meaning of an unknown type or field cannot be guessed.
                if (record.getFactCase() == Record.FactCase.FACT_NOT_SET
                        || (hasUnknownFields && !hasKnownFields(record))) {
                    throw new MusterException(
                            ErrorCode.CORRUPT,
                            "The metadata log contains a record at offset " + batch.getBaseOffset()
                                    + " that this version does not know; upgrade this node.");
                }
            }
        }
        return entry;
    }

    private static boolean hasKnownFields(Message message) {
        if (!message.getUnknownFields().isEmpty()) {
            return false;
        }
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            if (field.getKey().getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            List<?> values = field.getValue() instanceof List<?> many ? many : List.of(field.getValue());
            for (Object value : values) {
                if (!hasKnownFields((Message) value)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * An entry that holds {@code batches}.
     *
     * @param formatLevel of the log, with these batches
     */
    public static LogEntry entry(int formatLevel, long controllerEpoch, Iterable<Batch> batches) {
        return LogEntry.newBuilder()
                .setFormatLevel(formatLevel)
                .setControllerEpoch(controllerEpoch)
                .addAllBatches(batches)
                .build();
    }

    /**
     * An entry that changes nothing and takes no offset.
     *
     * @param formatLevel of the log
     * @param barrierId must be positive
     */
    public static LogEntry barrier(int formatLevel, long controllerEpoch, long barrierId) {
        return LogEntry.newBuilder()
                .setFormatLevel(formatLevel)
                .setControllerEpoch(controllerEpoch)
                .setBarrierId(barrierId)
                .build();
    }
}
