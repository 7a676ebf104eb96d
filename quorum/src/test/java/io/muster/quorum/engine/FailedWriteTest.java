package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.wire.RatisReflection;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that depends on a failed write is sent, and the voter goes on or restarts afterwards. */
@Tag("quorum-7")
@Tag("trust-7")
class FailedWriteTest {
    private final Path dir;
    private final QuorumHarness quorum;
    private final ScriptedLeader first;
    private final ScriptedLeader second;

    FailedWriteTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000));
        first = new ScriptedLeader(quorum, 1);
        second = new ScriptedLeader(quorum, 2);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    /** Until it is unblocked, the file cannot be replaced. */
    private static Path block(Path file) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        await().ignoreExceptions()
                .until(() -> Files.isDirectory(Files.createDirectory(temporary))); // a write may be in progress
        return Files.createFile(temporary.resolve("occupied"));
    }

    private static void unblock(Path blocker) throws IOException {
        Files.delete(blocker);
        Files.delete(blocker.getParent());
    }

    private static LogEntryProto entry(ScriptedLeader leader, long index) {
        return leader.configuration(index, 1, 2, 3);
    }

    private static LogEntryProto[] entries(ScriptedLeader leader, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(leader, index))
                .toArray(LogEntryProto[]::new);
    }

    /** A voter that fails to apply the entry does not reply if it notices the failure first. */
    private void commitWithoutWaiting(LogEntryProto last) {
        var unused = CompletableFuture.runAsync(() -> first.append(last, last.getIndex()), SharedThreads.BLOCKING);
    }

    private Path current() {
        return StartChecks.current(quorum.node(1).storage);
    }

    @Test
    void aFollowerTakesNoEntryOfATermThatItCannotStore() throws Exception {
        Node node = quorum.start(1);
        first.append(null, 0, entry(first, 0));
        Path blocker = block(current().resolve("raft-meta"));

        for (int attempt = 0; attempt < 2; attempt++) { // Ratis stores a term only with its first message
            assertThatThrownBy(() -> second.append(entry(first, 0), 0, entry(second, 1)))
                    .hasMessage("no reply");
        }
        assertThat(StartChecks.check(node.storage)).isEqualTo(new VoterPosition(1, 1, 0));

        unblock(blocker);
        assertThat(second.append(entry(first, 0), 0, entry(second, 1))).isOne();
        assertThat(StartChecks.check(node.storage)).isEqualTo(new VoterPosition(2, 2, 1));
        assertThat(node.listener.failures).isEmpty();
    }

    @Test
    void aCandidateThatCannotStoreItsVoteCampaignsAgainLater() throws Exception {
        try (var pair = new QuorumHarness(dir.resolve("pair"), 2, settings -> settings)) {
            Node one = pair.start(1);
            Path blocker = block(StartChecks.current(one.storage).resolve("raft-meta"));
            Node two = pair.start(2);
            Path other = block(StartChecks.current(two.storage).resolve("raft-meta"));
            await().during(Duration.ofSeconds(2)).until(pair::hasNoLeader);
            assertThat(one.log.reached().term()).isZero();

            unblock(blocker);
            unblock(other);
            pair.awaitLeader();
            assertThat(one.listener.failures).isEmpty();
        }
    }

    @Test
    void aVoterThatCannotStoreNewVotersStopsWithThePreviousOnes() throws Exception {
        Node node = quorum.start(1);
        first.append(null, 1, entries(first, 0, 1));
        await().until(() -> StartChecks.votersSince(node.storage) == 1);
        Path blocker = block(current().resolve("raft-meta.conf"));
        Path retryBlocker = block(current().resolve("raft-meta.conf.next"));

        LogEntryProto smaller = first.configuration(2, 1, 2);
        first.append(entry(first, 1), 1, smaller);
        commitWithoutWaiting(smaller);
        await().until(() -> !node.listener.failures.isEmpty());
        assertThat(node.listener.failures).singleElement().asString().contains("cannot be written", "raft-meta.conf");
        assertThat(StartChecks.votersOnDisk(node.storage)).hasSize(3);

        quorum.stop(1);
        unblock(blocker);
        unblock(retryBlocker);
        Node restarted = quorum.start(1);
        first.append(smaller, 2);
        await().until(() -> StartChecks.votersOnDisk(restarted.storage).size() == 2);
    }

    /** A node closes its log as soon as it learns of the failure, which may be before Ratis does. */
    @Test
    void closeReturnsAlthoughApplyingAnEntryFailsMeanwhile() throws Exception {
        Node node = quorum.start(1);
        var unused = block(node.storage.bootstrappedMark());
        var closing = new Thread(() -> quorum.stop(1));
        closing.setDaemon(true);
        var isJoined = new AtomicBoolean();
        node.listener.afterFailure = () -> {
            closing.start();
            await().pollInSameThread().until(FailedWriteTest::waitsForAnUpdater);
            isJoined.set(true);
        };

        first.append(null, -1, entries(first, 0, 1));
        commitWithoutWaiting(entry(first, 1));

        await().untilTrue(isJoined);
        await().until(() -> !closing.isAlive());
        assertThat(node.listener.failures).singleElement().asString().contains("committed entries");
    }

    /**
     * A failed updater closes the division itself, and has the directory until then. If it were stopped meanwhile, it would wait for its own end.
     */
    @Test
    void closeWaitsForTheCloseThatTheFailedUpdaterHasBegun() throws Exception {
        Node node = quorum.start(1);
        var division = node.log.division();
        var unused = block(node.storage.bootstrappedMark());
        var closing = new Thread(() -> quorum.stop(1));

        synchronized (RatisReflection.part(division, "jmxAdapter")) { // the first step of that close
            first.append(null, -1, entries(first, 0, 1));
            commitWithoutWaiting(entry(first, 1));
            await().until(() -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING);
            closing.start();
            assertThat(closing.join(Duration.ofSeconds(2))).isFalse();
        }

        await().until(() -> !closing.isAlive());
        await().until(() -> division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED);
    }

    private static boolean waitsForAnUpdater() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin"));
    }

    /** Ratis's updater thread may be storing an applied configuration when the last chunk arrives. */
    @Test
    void aSnapshotIsInstalledWhileRatisUsesItsTemporaryConfigurationFile() throws Exception {
        Node node = quorum.start(1);
        first.append(null, 1, entries(first, 0, 1));
        await().until(() -> StartChecks.votersSince(node.storage) == 1);
        var unused = block(current().resolve("raft-meta.conf"));

        second.snapshot(9, second.configuration(5, 1, 2), true);

        assertThat(StartChecks.votersOnDisk(node.storage)).hasSize(2);
        assertThat(node.log.settledSeats()).hasSize(2);
        assertThat(node.listener.failures).isEmpty();
    }

    @Test
    void aFounderStartsAlthoughAFullDiskEmptiedItsInitialVoters() throws Exception {
        quorum.start(1);
        Path initialVoters = current().resolve("raft-meta.bootstrap");
        quorum.stop(1);
        Files.write(initialVoters, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);

        quorum.start(1);

        assertThat(first.append(null, 0, entry(first, 0))).isZero();
    }

    /** The leader remembers the acknowledgement, and would refuse a voter that reports less. */
    @Test
    void anInstalledSnapshotCountsAsTheEndOfTheLog() throws Exception {
        quorum.start(1);
        first.append(null, 0, entries(first, 0, 3));

        second.snapshot(9, entry(second, 5), true);
        assertThat(quorum.node(1).log.reached()).isEqualTo(new VoterPosition(2, 2, 9));

        quorum.stop(1);
        Files.delete(quorum.directory(1).resolve("committed"));
        assertThat(quorum.start(1).log.reached()).isEqualTo(new VoterPosition(2, 2, 9));
    }

    /** The replacing entries may have a lower term than those that they replace, so the log stays shorter than the others remember it. */
    @Test
    void aTruncatedLogReportsItsFormerEndButNotAfterALoss() throws Exception {
        var third = new ScriptedLeader(quorum, 3);
        Node node = quorum.start(1);
        first.append(null, 0, entries(first, 0, 3));
        second.append(entry(first, 3), 0, entries(second, 4, 9));

        third.append(entry(first, 3), 0, entries(first, 4, 5));
        var former = new VoterPosition(3, 2, 9);
        assertThat(node.log.reached()).isEqualTo(former);
        quorum.stop(1);

        try (StorageDirectory storage = StorageDirectory.open(quorum.directory(1), 1)) {
            assertThat(RatisLogReader.last(storage.raftDirectory())).isEqualTo(new RatisLogReader.Last(1, 5));
            assertThat(StartChecks.check(storage)).isEqualTo(former);

            Files.delete(storage.committedMark());
            for (RaftFiles.Segment segment : RaftFiles.segments(storage.raftDirectory())) {
                Files.delete(segment.file());
            }
            Files.deleteIfExists(storage.bootstrappedMark());
            assertThat(StartChecks.check(storage).lastIndex()).isEqualTo(-1);
        }
    }
}
