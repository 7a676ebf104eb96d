package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.engine.QuorumHarness.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter receives a snapshot that ends inside the uncommitted part of its log. */
@Tag("gate")
class SnapshotOverlapTest {
    private static final long SNAPSHOT = 9;
    private static final long LAST = 12;

    private final QuorumHarness quorum;
    private final ScriptedLeader first;
    private final ScriptedLeader second;

    SnapshotOverlapTest(@TempDir Path dir) throws IOException {
        quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000));
        first = new ScriptedLeader(quorum, 1);
        second = new ScriptedLeader(quorum, 2);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void noEntryOfAConflictingLogSurvives() throws Exception {
        startWithLogOf(first);

        second.snapshot(SNAPSHOT, entry(second, 5), true);

        await("lease promises on an idle log")
                .until(() -> quorum.node(1)
                        .log
                        .voterView()
                        .filter(view -> view.votersVersion() == 5 && view.isDurable())
                        .isPresent());
        assertThat(second.append(entry(second, SNAPSHOT), SNAPSHOT, entry(second, SNAPSHOT + 1)))
                .isEqualTo(SNAPSHOT + 1);
        assertThat(entries()).containsExactly(TermIndex.valueOf(2, SNAPSHOT + 1));
        restart();
        assertThat(entries()).containsExactly(TermIndex.valueOf(2, SNAPSHOT + 1));
    }

    @Test
    void anInterruptedTransferChangesNothing() throws Exception {
        startWithLogOf(first);

        second.snapshot(SNAPSHOT, entry(second, 5), false);

        restart();
        assertThat(entries()).hasSize((int) LAST + 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {SNAPSHOT, LAST + 5})
    void aVoterRestartsOnASnapshotOfAnEarlierTermThanItsLog(long index) throws Exception {
        quorum.start(1);
        var third = new ScriptedLeader(quorum, 3);
        third.append(
                null,
                0,
                LongStream.rangeClosed(0, LAST)
                        .mapToObj(i -> entry(i == 0 ? first : third, i))
                        .toArray(LogEntryProto[]::new));

        new ScriptedLeader(quorum, 4).offerSnapshot(TermIndex.valueOf(2, index), entry(second, 5), true);
        quorum.awaitOffset(1);

        restart();
        assertThat(log().getNextIndex()).isEqualTo(index + 1);
    }

    @Test
    void aSkippedSnapshotDoesNotStoreItsConfiguration() throws Exception {
        startWithLogOf(first);
        first.append(entry(first, LAST), SNAPSHOT);
        await().until(() -> StartChecks.votersSince(quorum.node(1).storage) == SNAPSHOT);

        first.offerSnapshot(SNAPSHOT, entry(first, SNAPSHOT + 1), true);

        assertThat(StartChecks.votersSince(quorum.node(1).storage)).isEqualTo(SNAPSHOT);
    }

    @Test
    void aMatchingLogIsKeptAndStaysWritable() throws Exception {
        startWithLogOf(first);

        InstallSnapshotResult result = first.offerSnapshot(SNAPSHOT, entry(first, 5), true);

        assertThat(first.append(entry(first, LAST), SNAPSHOT, entry(first, LAST + 1)))
                .isEqualTo(LAST + 1);
        assertThat(result).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        assertThat(log().getLastCommittedIndex()).isEqualTo(SNAPSHOT);
        restart();
        assertThat(entries()).hasSize((int) LAST + 2);
    }

    @Test
    void aSnapshotOfAnEarlierLeaderChangesNothing() throws Exception {
        startWithLogOf(second);

        assertThat(first.offerSnapshot(SNAPSHOT, entry(first, 5), true)).isEqualTo(InstallSnapshotResult.NOT_LEADER);

        assertThat(entries()).hasSize((int) LAST + 1);
        assertThat(log().getLastCommittedIndex()).isZero();
    }

    @Test
    void aSnapshotOfAnotherClusterChangesNothing() {
        startWithLogOf(first);
        var foreign = new ScriptedLeader(quorum, 1, true);

        assertThatThrownBy(() -> foreign.offerSnapshot(SNAPSHOT, entry(foreign, 5), true))
                .hasStackTraceContaining("not found");

        assertThat(log().getLastCommittedIndex()).isZero();
    }

    @Test
    void aLeaderThatHasNotHeardOfItsSuccessorLosesItsLog() throws Exception {
        Node elected = quorum.startAndElect();
        Node old = quorum.node(1);
        if (!elected.equals(old)) {
            assertThat(elected.log.transferTo(1).toCompletableFuture().get()).isTrue();
            await().until(() -> old.equals(quorum.leader()));
        }
        quorum.stop(2);
        quorum.stop(3);
        long index = log().getNextIndex();
        for (int offset = 0; offset < 3; offset++) {
            var unused = QuorumHarness.append(old, offset, QuorumHarness.filler(offset));
        }
        await().until(() -> log().getFlushIndex() == index + 2);
        var successor = new ScriptedLeader(quorum, old.listener.leadingEpoch + 1);

        successor.snapshot(index + 1, entry(successor, index), true);

        successor.append(entry(successor, index + 1), index + 1, entry(successor, index + 2));
        assertThat(entries()).containsExactly(TermIndex.valueOf(successor.term(), index + 2));
        assertThat(old.listener.failures).isEmpty();
    }

    /** Only the first entry is committed. */
    private void startWithLogOf(ScriptedLeader leader) {
        quorum.start(1);
        leader.append(
                null,
                0,
                LongStream.rangeClosed(0, LAST).mapToObj(i -> entry(leader, i)).toArray(LogEntryProto[]::new));
    }

    private static LogEntryProto entry(ScriptedLeader leader, long index) {
        return leader.configuration(index, 1, 2, 3);
    }

    private void restart() {
        quorum.stop(1);
        quorum.start(1);
    }

    private List<TermIndex> entries() {
        return LongStream.range(log().getStartIndex(), log().getNextIndex())
                .mapToObj(log()::getTermIndex)
                .toList();
    }

    private RaftLog log() {
        return quorum.node(1).log.division().getRaftLog();
    }
}
