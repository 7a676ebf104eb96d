package io.muster.quorum.leadership;

import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Transfers leadership to the most up-to-date follower. If a leader closed without this, it would cost an election
 * timeout. Stateless.
 */
public final class Handover {
    private static final long TIMEOUT_MS = 2000;

    private Handover() {}

    /** Transfers leadership if this division leads; true if another voter leads afterwards. */
    public static CompletableFuture<Boolean> resign(RaftServer server, RaftServer.Division division) {
        return resign(server, division, nodeId -> true);
    }

    /** The same, but only to a follower whose node id is eligible. */
    public static CompletableFuture<Boolean> resign(
            RaftServer server, RaftServer.Division division, IntPredicate isEligible) {
        if (!division.getInfo().isLeader()) {
            return CompletableFuture.completedFuture(
                    RatisIds.nodeId(division.getInfo().getLeaderId()) >= 0);
        }
        return best(Follower.allOf(division.getInfo()).stream()
                        .filter(follower -> follower.silentMs() < TIMEOUT_MS && isEligible.test(follower.nodeId()))
                        .toList())
                .map(target -> to(server, division, target, TIMEOUT_MS))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** The most up-to-date follower. */
    static Optional<Follower> best(List<Follower> followers) {
        return followers.stream()
                .max(Comparator.comparingLong(Follower::matchIndex).thenComparing(follower -> -follower.nodeId()));
    }

    /** Transfers leadership to {@code target}; true if it leads within {@code timeoutMs}. */
    static CompletableFuture<Boolean> to(
            RaftServer server, RaftServer.Division division, Follower target, long timeoutMs) {
        RaftPeerId successor = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> RatisIds.nodeId(id) == target.nodeId())
                .findFirst()
                .orElse(null);
        if (successor == null) {
            return CompletableFuture.completedFuture(false);
        }
        var request = new TransferLeadershipRequest(
                ClientId.randomId(), server.getId(), division.getMemberId().getGroupId(), 0, successor, timeoutMs);
        try {
            return server.transferLeadershipAsync(request)
                    .handle((RaftClientReply reply, Throwable error) -> error == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }
}
