package io.muster.quorum.wire;

import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadRequestTypeProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;

/** A request that changes nothing, and that a voter answers in every role. Stateless. */
public final class PeerProbe {
    private PeerProbe() {}

    /** A follower replies that it does not lead. A leader replies with its read index, but fails the call unless it contains a read. */
    public static ReadIndexRequestProto request(RaftGroupMemberId sender, RaftPeerId receiver) {
        RaftRpcRequestProto header = RaftHeader.from(sender, receiver);
        var read = RaftClientRequestProto.newBuilder()
                .setRpcRequest(header.toBuilder()
                        .setRequestorId(ClientId.emptyClientId().toByteString()))
                .setRead(ReadRequestTypeProto.getDefaultInstance());
        return ReadIndexRequestProto.newBuilder()
                .setServerRequest(header)
                .setClientRequest(read)
                .build();
    }
}
