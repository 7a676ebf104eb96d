package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The followers of a dead leader elect the next one in one election. The election timeout is so long that a second election
 * would be noticed.
 */
@Tag("slow")
class LostLeaderTest {
    private static final String BEFORE_VOTE = "RaftServerImpl.requestVote";

    @TempDir
    private Path dir;

    private static int id(Node node) {
        return node.storage.identity().nodeId();
    }

    /** The last in line notices the death first. */
    private static void tellAll(QuorumHarness quorum, int dead) {
        List<Node> nodes = new ArrayList<>();
        quorum.nodes().forEach(nodes::add);
        Collections.reverse(nodes);
        nodes.forEach(node -> node.log.leaderIsGone(dead, () -> true));
    }

    @Test
    void firstInLineIsElectedAlthoughAllNoticeTheDeathAtOnce() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(5_000, 10_000))) {
            quorum.startAll();
            Node leader = quorum.awaitLeader();
            QuorumHarness.appendMany(leader, 10);
            quorum.awaitOffset(10);
            long epoch = leader.listener.leadingEpoch;
            quorum.stop(id(leader));

            tellAll(quorum, id(leader));

            Node next = quorum.awaitLeader();
            assertThat(id(next)).isEqualTo(id(leader) == 1 ? 2 : 1);
            assertThat(next.listener.leadingEpoch).isEqualTo(epoch + 1);
        }
    }

    @Test
    void nextInLineIsElectedIfTheFirstIsDeadToo() throws Exception {
        try (var quorum = new QuorumHarness(dir, 5, settings -> settings.withElectionTimeoutMs(5_000, 10_000))) {
            quorum.startAll();
            Node leader = quorum.awaitLeader();
            QuorumHarness.appendMany(leader, 10);
            quorum.awaitOffset(10);
            long epoch = leader.listener.leadingEpoch;
            int first = id(leader) == 1 ? 2 : 1;
            quorum.stop(first);
            quorum.stop(id(leader));

            tellAll(quorum, id(leader));

            Node next = quorum.awaitLeader();
            assertThat(id(next)).isEqualTo(id(quorum.nodes().iterator().next()));
            assertThat(next.listener.leadingEpoch).isEqualTo(epoch + 1);
        }
    }

    @Test
    void preVotesThatCrossDoNotSplitTheVote() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(3_000, 4_000))) {
            quorum.startAll();
            Node leader = quorum.awaitLeader();
            QuorumHarness.appendMany(leader, 10);
            quorum.awaitOffset(10);
            long epoch = leader.listener.leadingEpoch;
            Set<Object> candidates = ConcurrentHashMap.newKeySet();
            var bothHaveAsked = new CompletableFuture<Boolean>();
            CodeInjectionForTesting.put(BEFORE_VOTE, (voter, candidate, termAndLastEntry) -> {
                if (((TermIndex) termAndLastEntry[1]).getTerm() == 0) {
                    return false; // a poll for positions
                }
                if ((long) termAndLastEntry[0] > epoch) {
                    // A slow vote request leaves the other follower time to become a candidate, too.
                    return new CompletableFuture<Boolean>()
                            .completeOnTimeout(true, 500, TimeUnit.MILLISECONDS)
                            .join();
                }
                if (candidates.add(candidate) && candidates.size() == 2) {
                    bothHaveAsked.complete(true);
                }
                return bothHaveAsked
                        .completeOnTimeout(false, 10, TimeUnit.SECONDS)
                        .join();
            });

            quorum.stop(id(leader));

            assertThat(quorum.awaitLeader().listener.leadingEpoch).isEqualTo(epoch + 1);
            assertThat(bothHaveAsked).isCompletedWithValue(true);
        } finally {
            CodeInjectionForTesting.remove(BEFORE_VOTE);
        }
    }
}
