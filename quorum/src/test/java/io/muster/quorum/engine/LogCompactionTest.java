package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.AppendOutcome;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RaftFiles;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Few, large entries: far fewer than the snapshot interval. */
@Tag("quorum-7")
class LogCompactionTest {
    private static final int MIB = 1 << 20;
    private static final String REPLY = "x".repeat(MIB / 16);

    @TempDir
    Path dir;

    @Test
    void theLogStaysBoundedAndAnAbsentVoterCatchesUp() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            int away = leader.storage.identity().nodeId() % 3 + 1;
            QuorumHarness.appendMany(leader, 1);
            quorum.stop(away);

            append(leader, 128);

            Path raft = leader.storage.raftDirectory();
            await().atMost(PATIENCE).until(() -> logBytes(raft) <= 66L * MIB);
            List<RaftFiles.Snapshot> snapshots = RaftFiles.snapshots(raft);
            assertThat(RaftFiles.segments(raft).get(0).firstIndex())
                    .as("the log reaches back to the oldest snapshot")
                    .isBetween(1L, snapshots.get(0).index() + 1);
            Node returned = quorum.start(away);
            quorum.awaitOffset(leader.log.image().nextOffset());
            assertThat(QuorumHarness.bytes(returned.log.image())).isEqualTo(QuorumHarness.bytes(leader.log.image()));
        }
    }

    @Test
    void entriesFromBeforeARestartCount() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, PATIENT)) {
            Node voter = quorum.startAndElect();
            Path raft = voter.storage.raftDirectory();
            QuorumHarness.appendMany(voter, 1);
            append(voter, 10);
            quorum.stop(1);
            assertThat(RaftFiles.snapshots(raft)).isEmpty();

            append(quorum.startAndElect(), 10);

            await().atMost(PATIENCE).until(() -> RaftFiles.snapshots(raft).size() == 1);
        }
    }

    /** Repeats one request id, so that the image stays small. */
    private static void append(Node leader, int mebibytes) throws Exception {
        for (int i = 0; i < mebibytes * MIB / REPLY.length(); i++) {
            assertThat(QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.request("same", REPLY))))
                    .isEqualTo(AppendOutcome.COMMITTED);
        }
    }

    private static long logBytes(Path raft) {
        return RaftFiles.segments(raft).stream()
                .mapToLong(segment -> segment.file().toFile().length())
                .sum();
    }
}
