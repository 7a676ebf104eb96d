package io.muster.quorum.wire;

import io.muster.config.Voter;
import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Converts Muster's ids to Ratis's ids. The Raft id of an initial voter is its node id, because the directory ids of
 * the others are unknown when the cluster first starts. {@code StartDecision} binds the id to
 * the directory instead. A voter that is added later has an id that was never used, "4-9f86d081884c": a new disk is a new voter to Raft,
 * which forgets neither a vote nor an address. Stateless.
 *
 * <p>Such an id is written to the voter's disk before it responds to any request. So a directory that was restored to a state before that write
 * has no vote.
 */
public final class RatisIds {
    private RatisIds() {}

    private static final int UNIQUE_CHARS = 12;

    /** A new id for a voter on that node. */
    public static String newcomer(int nodeId) {
        String unique = StorageIdentity.randomUuid().replace("-", "");
        return nodeId + "-" + unique.substring(unique.length() - UNIQUE_CHARS);
    }

    /** The id of an initial voter. */
    public static RaftPeerId peerId(int nodeId) {
        return RaftPeerId.valueOf(Integer.toString(nodeId));
    }

    /** The node id; -1 for none. */
    public static int nodeId(@Nullable RaftPeerId peer) {
        return peer == null || peer.toString().isEmpty() ? -1 : nodeId(peer.toString());
    }

    /** The node of a Raft id. */
    public static int nodeId(String raftId) {
        return Integer.parseInt(node(raftId));
    }

    /** Whether two Raft ids name the same node; they may be any text. */
    public static boolean areOfOneNode(String one, String other) {
        return node(one).equals(node(other));
    }

    /** Whether a configuration entry names the voter, as an old or a new one. */
    public static boolean isNamed(String raftId, LogEntryProto entry) {
        RaftConfigurationProto voters = entry.getConfigurationEntry();
        return Stream.concat(voters.getPeersList().stream(), voters.getOldPeersList().stream())
                .anyMatch(peer -> peer.getId().toStringUtf8().equals(raftId));
    }

    private static String node(String raftId) {
        int end = raftId.indexOf('-');
        return end < 0 ? raftId : raftId.substring(0, end);
    }

    /** The Raft group of one generation: voters of two of them cannot understand each other. */
    public static RaftGroupId groupId(String clusterId, long generation) {
        UUID cluster = ClusterId.parse(clusterId);
        return RaftGroupId.valueOf(
                generation == Generation.FIRST
                        ? cluster
                        : UUID.nameUUIDFromBytes((cluster + "/" + generation).getBytes(StandardCharsets.US_ASCII)));
    }

    /** That of a voter's storage directory. */
    public static RaftGroupId groupId(StorageDirectory storage) {
        return groupId(storage.identity().clusterId(), storage.generation());
    }

    /** Addresses are kept unresolved, so that a host may change its IP address and keep its name. */
    public static List<RaftPeer> peers(List<Voter> initialVoters) {
        return initialVoters.stream()
                .map(voter ->
                        peer(Integer.toString(voter.id()), voter.endpoint().toString()))
                .toList();
    }

    public static VoterSeat seat(RaftPeer peer) {
        return new VoterSeat(peer.getId().toString(), nodeId(peer.getId()), peer.getAddress());
    }

    public static RaftPeer peer(String raftId, String address) {
        return RaftPeer.newBuilder().setId(raftId).setAddress(address).build();
    }
}
