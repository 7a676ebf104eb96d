package io.muster.quorum.wire;

import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Identifies a voter among those of this JVM. Holds the bytes of the header unparsed, so that any request has one. */
public record SenderId(ByteString group, ByteString peer) {
    public static SenderId of(RaftRpcRequestProto header) {
        return new SenderId(header.getRaftGroupId().getId(), header.getRequestorId());
    }
}
