package io.muster.node;

import static io.muster.quorum.wire.RatisReflection.part;
import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.quorum.wire.RatisIds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Has the effect of a broken Raft: a leader counts acknowledgements that no follower stands by. The leader is cut off until this is closed. */
final class LostCommit implements AutoCloseable {
    private static final List<String> HOOKS = List.of("RaftServerImpl.appendEntries", "RaftServerImpl.requestVote");

    private final int nodeId;
    private final RaftServer.Division division;
    private final LeaderState leader;

    LostCommit(MusterNode node) {
        nodeId = node.config().nodeId();
        division = (RaftServer.Division) part(part(log(node), "running"), "division");
        leader = (LeaderState) requireNonNull(((AtomicReference<?>) part(part(division, "role"), "leaderState")).get());
    }

    static RatisMetadataLog log(MusterNode node) {
        return (RatisMetadataLog) part(part(node, "voter"), "log");
    }

    /** Commits what the leader appends after {@code change} has begun, until the condition holds. */
    void commitAlone(Runnable change, Callable<Boolean> isDone) {
        HOOKS.forEach(hook -> CodeInjectionForTesting.put(hook, (to, from, _) -> {
            if (RatisIds.nodeId(to.toString()) == nodeId || RatisIds.nodeId(from.toString()) == nodeId) {
                throw new IllegalStateException("dropped by the test");
            }
            return true;
        }));
        change.run();
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(() -> {
            for (Object sender : (Iterable<?>) part(leader, "senders")) {
                var follower = ((LogAppender) sender).getFollower();
                follower.updateLastRpcResponseTime();
                follower.updateMatchIndex(division.getRaftLog().getNextIndex() - 1);
                leader.onFollowerSuccessAppendEntries(follower);
            }
            return isDone.call();
        });
    }

    @Override
    public void close() {
        HOOKS.forEach(hook -> CodeInjectionForTesting.put(hook, (_, _, _) -> true));
    }
}
