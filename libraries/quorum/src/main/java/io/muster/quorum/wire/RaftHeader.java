package io.muster.quorum.wire;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Reads and writes the header of messages between voters. Stateless. */
public final class RaftHeader {
    private RaftHeader() {}

    /** The header of a new request. */
    public static RaftRpcRequestProto from(RaftGroupMemberId sender, RaftPeerId receiver) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(sender.getPeerId().toByteString())
                .setReplyId(receiver.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(sender.getGroupId()))
                .setCallId(CallId.getAndIncrement())
                .build();
    }

    /** The sender and receiver of the message; null if it is not a message between voters. */
    public static @Nullable RaftRpcRequestProto of(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        }
        if (message instanceof InstallSnapshotRequestProto install) {
            return install.getServerRequest();
        }
        if (message instanceof ReadIndexRequestProto read) {
            return read.getServerRequest();
        }
        if (message instanceof StartLeaderElectionRequestProto start) {
            return start.getServerRequest();
        }
        return null;
    }
}
