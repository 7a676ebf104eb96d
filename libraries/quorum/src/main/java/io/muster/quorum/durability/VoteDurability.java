package io.muster.quorum.durability;

import io.muster.quorum.wire.SenderId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Makes a candidate's own vote durable before it asks others for theirs ({@link DurableTerm}), because its vote request
 * tells them that it voted for itself. The only available hook is Ratis's injection point before every request that it
 * sends. Replies go through {@link QuorumGuard}.
 *
 * <p>This does not cover the renames of closed log segments. They are harmless: on journalling file systems, the next
 * fsync of a new segment commits them, and a log that lost its tail is refused at start ({@link CommittedMark}).
 * Thread-safe.
 */
final class VoteDurability {
    private static final Map<SenderId, DurableTerm> TERMS = new ConcurrentHashMap<>();

    private VoteDurability() {}

    /** Covers a voter of this process from now on. */
    static void cover(ByteString groupId, ByteString peerId, DurableTerm term) {
        TERMS.put(new SenderId(groupId, peerId), term);
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, VoteDurability::beforeRequest);
    }

    static void forget(ByteString groupId, ByteString peerId) {
        TERMS.remove(new SenderId(groupId, peerId));
    }

    private static boolean beforeRequest(Object localId, Object remoteId, Object... args) {
        if (args.length > 0 && args[0] instanceof RequestVoteRequestProto vote && !vote.getPreVote()) {
            DurableTerm term = TERMS.get(SenderId.of(vote.getServerRequest()));
            if (term != null) {
                term.sync();
                return true;
            }
        }
        return false;
    }
}
