package io.muster.quorum.leadership;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.AppendOutcome;
import io.muster.quorum.engine.QuorumHarness;
import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a leader hands on because of its disk, in quorums of three. */
@Tag("gate")
class DiskHandoverTest {
    @TempDir
    Path dir;

    /** The figures are made up, the quorum is not: a disk that finishes nothing, while those of the others do. */
    @Test
    void leaderWhoseDiskIsBehindTheOthersHandsLeadershipOn() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 10);
            quorum.awaitOffset(10);
            List<Follower> followers = IntStream.rangeClosed(1, 3)
                    .filter(id -> quorum.node(id) != leader)
                    .mapToObj(id -> new Follower(id, 1_000, 0))
                    .toList();
            DiskHandover disk = leader.diskHandover();
            long slowMs = quorum.settings(1).slowDiskMs();
            long start = System.nanoTime();
            for (long ms = 0; ms <= slowMs; ms += DiskHandover.BUSY_INTERVAL_MS) {
                disk.look(10, 1_000, followers, start + TimeUnit.MILLISECONDS.toNanos(ms));
            }
            await().until(() -> leader.listener.leadingEpoch == 0);
            assertThat(quorum.awaitLeader()).isNotSameAs(leader);
        }
    }

    @Test
    void leaderWhoseFollowersAreNoFurtherKeepsLeadership() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, PATIENT)) {
            Node leader = quorum.startAndElect();
            List<Follower> followers = IntStream.rangeClosed(1, 3)
                    .filter(id -> quorum.node(id) != leader)
                    .mapToObj(id -> new Follower(id, id == 3 || leader == quorum.node(3) && id == 2 ? 1_000 : 10, 0))
                    .toList();
            long epoch = leader.listener.leadingEpoch;
            DiskHandover disk = leader.diskHandover();
            long start = System.nanoTime();
            for (long ms = 0; ms <= 20_000; ms += DiskHandover.BUSY_INTERVAL_MS) {
                disk.look(10, 1_000, followers, start + TimeUnit.MILLISECONDS.toNanos(ms));
            }
            assertThat(QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.filler(1))))
                    .isNotEqualTo(AppendOutcome.UNKNOWN);
            assertThat(leader.listener.leadingEpoch).isEqualTo(epoch);
        }
    }
}
