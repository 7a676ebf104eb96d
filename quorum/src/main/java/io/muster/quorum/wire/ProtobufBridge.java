package io.muster.quorum.wire;

import io.muster.log.v1.LogEntry;
import io.muster.metadata.record.LogCodec;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Converts between Muster's protobuf classes and the relocated copy that Ratis bundles. Bytes are shared, not copied.
 * Stateless.
 */
public final class ProtobufBridge {
    private ProtobufBridge() {}

    /** @throws io.muster.error.MusterException INVALID_ARGUMENT if the entry is too large */
    public static ByteString toRatis(LogEntry entry) {
        return UnsafeByteOperations.unsafeWrap(LogCodec.encode(entry));
    }

    /** @throws io.muster.error.MusterException CORRUPT if this version does not know the content of the entry */
    public static LogEntry fromRatis(LogEntryProto entry) {
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        return LogCodec.decode(data.asReadOnlyByteBuffer());
    }
}
