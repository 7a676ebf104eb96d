package io.muster.quorum.wire;

import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Reads and writes the header of messages between voters. Stateless. */
public final class RaftHeader {
    /** A field number that Ratis does not use, and so passes on. */
    private static final int LOG_ID = 1000;

    private RaftHeader() {}

    /** Adds the id of the sender's metadata log. The Raft group does not tell a cluster from an earlier one of the same name. */
    public static RaftRpcRequestProto withLogId(RaftRpcRequestProto header, long logId) {
        return header.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                LOG_ID,
                                UnknownFieldSet.Field.newBuilder()
                                        .addFixed64(logId)
                                        .build())
                        .build())
                .build();
    }

    /** Empty if the sender does not say, as 0.6.0. */
    public static OptionalLong logId(RaftRpcRequestProto header) {
        return header.getUnknownFields().getField(LOG_ID).getFixed64List().stream()
                .mapToLong(id -> id)
                .findFirst();
    }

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
