package io.muster.quorum.leadership;

import static io.muster.quorum.wire.RatisReflection.part;

import io.muster.quorum.wire.RatisIds;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to the most up-to-date follower. If a leader closed without this, it would cost an election
 * timeout. Stateless.
 */
public final class Handover {
    private static final long TIMEOUT_MS = 2000;
    private static final Executor BACKOFF =
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, SharedThreads.BLOCKING);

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
        return successor == null
                ? CompletableFuture.completedFuture(false)
                : transfer(server, division, successor, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
    }

    /** Ratis never cancels the timeout of a finished transfer, and it fails whichever is pending. So this retries until the deadline. */
    private static CompletableFuture<Boolean> transfer(
            RaftServer server, RaftServer.Division division, RaftPeerId successor, long deadlineNs) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leftMs <= 0 || (leader != null && !leader.equals(server.getId()))) {
            return CompletableFuture.completedFuture(successor.equals(leader));
        }
        if (!division.getInfo().isLeader()) {
            // A request could block: during an election, Ratis holds its lock while it writes the term to disk.
            return retry(server, division, successor, deadlineNs);
        }
        var request = new TransferLeadershipRequest(
                ClientId.randomId(), server.getId(), division.getMemberId().getGroupId(), 0, successor, leftMs);
        try {
            return server.transferLeadershipAsync(request)
                    .whenComplete((_, _) -> forgetFailed(division, request))
                    .thenCompose(reply -> isUndecided(reply)
                            ? retry(server, division, successor, deadlineNs)
                            : CompletableFuture.completedFuture(reply.isSuccess()))
                    .exceptionally(error -> false);
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    /** Ratis keeps a transfer that fails at once as pending, and refuses all writes while one is. */
    @SuppressWarnings("unchecked")
    private static void forgetFailed(RaftServer.Division division, TransferLeadershipRequest ended) {
        var pending = (AtomicReference<@Nullable Object>) part(part(division, "transferLeadership"), "pending");
        Object transfer = pending.get();
        if (transfer != null && ended.equals(part(transfer, "request"))) {
            pending.compareAndSet(transfer, null);
        }
    }

    private static CompletableFuture<Boolean> retry(
            RaftServer server, RaftServer.Division division, RaftPeerId successor, long deadlineNs) {
        return CompletableFuture.completedFuture(successor)
                .thenComposeAsync(same -> transfer(server, division, same, deadlineNs), BACKOFF);
    }

    /** True if this division has just stepped down, or if the transfer timed out, which only the message shows. */
    private static boolean isUndecided(RaftClientReply reply) {
        return reply.getNotLeaderException() != null
                || String.valueOf(reply.getTransferLeadershipException()).contains("TIMED_OUT");
    }
}
