package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("quorum-7")
class PurgedLogTest {
    private static final int SEGMENT_BYTES = 1 << 16;

    /** Ratis notes a snapshot index also if the follower had the entries already, and installed nothing. */
    @Test
    void aFollowerCatchesUpIfItsLogEndsJustBeforeTheLeadersBegins(@TempDir Path dir) throws Exception {
        try (var quorum =
                new QuorumHarness(dir, 3, s -> QuorumHarness.PATIENT.apply(s).withSegmentBytes(SEGMENT_BYTES))) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 2);
            QuorumHarness.outcome(
                    QuorumHarness.append(leader, QuorumHarness.noise("fills the segment", SEGMENT_BYTES)));
            quorum.awaitOffset(3);
            RaftLog log = leader.log.division().getRaftLog();
            LogAppender appender = LeaderParts.appenders(leader).getFirst();
            int follower = Integer.parseInt(appender.getFollowerId().toString());
            long end = log.getNextIndex() - 1;
            quorum.stop(follower);
            appender.getFollower().setSnapshotIndex(end);
            QuorumHarness.appendMany(leader, 3);
            leader.log.takeSnapshot().toCompletableFuture().get();
            await().until(() -> log.purge(end).isDone() && log.getStartIndex() > 0);
            assertThat(log.getStartIndex()).isEqualTo(end + 1);

            quorum.start(follower);

            quorum.awaitOffset(6);
        }
    }
}
