package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The progress that a voter reports while it catches up. */
@Tag("quorum-7")
class CatchUpTest {
    /** Longer than the interval of an idle leader's progress checks. */
    private static final Duration STALL = Duration.ofMillis(2500);

    @TempDir
    Path dir;

    @Test
    void aVoterIsAddedAfterItHasAppliedTheLog() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            var resumed = new CompletableFuture<Boolean>();
            quorum.startNewcomer(2).listener.afterBatch = resumed::join;

            CompletableFuture<?> change = addDuring(quorum, () -> resumed.complete(true));

            await("a busy leader adds the voter")
                    .atMost(QuorumHarness.PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        QuorumHarness.appendMany(leader, 5);
                        return change.isDone();
                    });
            assertThat(change).isCompleted();
        }
    }

    @Test
    void aVoterIsAddedAfterItHasLoadedTheSnapshot() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            leader.log.takeSnapshot().toCompletableFuture().get();
            Node added = quorum.startNewcomer(2);

            CompletableFuture<?> change = addDuring(quorum, new LogStatementStall("Latest snapshot is", "node2"));

            assertThat(change).succeedsWithin(QuorumHarness.PATIENCE);
            assertThat(added.log.voterView().orElseThrow().image().nextOffset()).isEqualTo(5);
        }
    }

    /** Starts to add voter 2, checks that leases do not need it during the stall, and ends the stall. */
    private static CompletableFuture<?> addDuring(QuorumHarness quorum, AutoCloseable stall) throws Exception {
        try (stall) {
            RatisMetadataLog leader = quorum.node(1).log;
            var change =
                    leader.changeVoters(leader.seats(), List.of(leader.seats().get(0), quorum.seat(2)));
            await().atMost(QuorumHarness.PATIENCE)
                    .until(() -> quorum.node(2).log.division().getRaftLog().getLastCommittedIndex() >= 5);
            assertThat(ChangingQuorum.within(STALL, () -> leader.allSeats().size() > 1))
                    .as("the change is in the log")
                    .isFalse();
            return change.toCompletableFuture();
        }
    }

    @Test
    void aHeartbeatAcknowledgesNothingThatTheLeaderHasYetToSend() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            quorum.start(1);
            var leader = new ScriptedLeader(quorum, 1);
            LogEntryProto middle = leader.configuration(1, 1, 2, 3);
            LogEntryProto last = leader.configuration(2, 1, 2, 3);
            leader.append(null, 2, leader.configuration(0, 1, 2, 3), middle, last);

            assertThat(leader.append(last, 2)).isEqualTo(2);
            assertThat(leader.append(middle, 2)).isEqualTo(1);
            assertThat(leader.append(null, 2)).isEqualTo(-1);
        }
    }
}
