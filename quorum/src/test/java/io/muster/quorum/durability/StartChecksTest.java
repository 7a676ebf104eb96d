package io.muster.quorum.durability;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.error.MusterException;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.engine.QuorumHarness;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.DamagedFiles;
import io.muster.quorum.files.RaftFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What was done to the Raft files of a voter is said in a sentence before Ratis opens them. */
@Tag("gate")
class StartChecksTest {
    @TempDir
    Path dir;

    private QuorumHarness quorum;
    private Path storage;
    private Path current;

    @BeforeEach
    void form() throws Exception {
        quorum = new QuorumHarness(dir, 1, settings -> settings);
        Node node = quorum.start(1);
        quorum.awaitLeader();
        QuorumHarness.appendMany(node, 100);
        node.log.takeSnapshot().toCompletableFuture().join();
        QuorumHarness.appendMany(node, 20);
        current = StartChecks.current(node.storage);
        storage = node.storage.path();
        await().until(() -> CommittedMark.read(node.storage.committedMark()).configured());
        quorum.stop(1);
    }

    @AfterEach
    void close() {
        quorum.close();
    }

    private void assertRefused(String what) {
        assertThatThrownBy(() -> quorum.start(1))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining(what)
                .hasMessageContaining("Restore the directory of voter 1");
    }

    private Path openSegment() throws IOException {
        try (var files = Files.list(current)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void meta(long term, String votedFor) throws IOException {
        Files.writeString(current.resolve("raft-meta"), "term=" + term + "\nvotedFor=" + votedFor + "\n");
    }

    @Test
    void untouchedDirectoryStarts() throws Exception {
        VoterPosition before = CommittedMark.read(storage.resolve("committed")).reached();
        Node node = quorum.start(1);
        quorum.awaitLeader();
        assertThat(node.log.reached().logEndsBefore(before)).isFalse();
        assertThat(before.lastIndex()).isGreaterThanOrEqualTo(100);
    }

    @Test
    void termBelowThatOfTheLogIsRefused() throws Exception {
        meta(0, "");
        assertRefused("contains an entry of term");
    }

    @Test
    void termThatWasSetBackIsRefused() throws Exception {
        // Terms in which nothing was written leave no trace in the log.
        try (var mark = new CommittedMark(storage.resolve("committed"))) {
            mark.synced(9, true);
        }
        assertRefused("this voter was in term 9");
    }

    @Test
    void voteThatWasTakenOutIsRefused() throws Exception {
        long term = RaftMeta.read(current).orElseThrow().term();
        try (var mark = new CommittedMark(storage.resolve("committed"))) {
            mark.synced(term, true);
        }
        meta(term, "");
        assertRefused("its vote is lost");
    }

    @Test
    void termThatCannotBeReadIsRefused() throws Exception {
        Files.writeString(current.resolve("raft-meta"), "term=x\nvotedFor=\n");
        assertRefused("raft-meta cannot be read");
    }

    @Test
    void lastBytesOfTheLogCutAreNoticed() throws Exception {
        Path segment = openSegment();
        byte[] bytes = Files.readAllBytes(segment);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        DamagedFiles.cut(segment, end - 40);
        assertRefused("the end of the log is lost");
    }

    @Test
    void openSegmentDeletedIsNoticed() throws Exception {
        Files.delete(openSegment());
        assertRefused("the end of the log is lost");
    }

    @Test
    void snapshotBesideAnEmptyDirectoryIsRefusedAndKept() throws Exception {
        DamagedFiles.deleteTree(current);
        Files.createDirectories(current);
        assertRefused("although a snapshot exists");
        assertThat(RaftFiles.snapshots(storage.resolve("raft"))).isNotEmpty();
    }

    @Test
    void configurationThatIsDamagedOrMissingIsRefused() throws Exception {
        Path file = current.resolve("raft-meta.conf");
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, new byte[] {(byte) 0xff, 1, 2, 3});
        assertRefused("which lists the voters of the quorum, is damaged");
        Files.delete(file);
        assertRefused("which lists the voters of the quorum, is missing");
        Files.write(file, whole);
        quorum.start(1);
    }

    @Test
    void anEmptiedConfigurationIsRestoredOnlyFromACopyThatIsUpToDate() throws Exception {
        Path file = current.resolve("raft-meta.conf");
        Files.write(file, new byte[0]);
        assertThat(quorum.start(1).log.voters()).hasSize(1);
        assertServes();

        Files.write(file, new byte[0]);
        long[] mark = CheckedLongs.read(storage.resolve("committed"));
        mark[3] &= 3; // as release 0.3.0 writes it, which may have changed the voters
        Files.write(storage.resolve("committed"), CheckedLongs.encode(mark));
        assertRefused("which lists the voters of the quorum, is damaged");
    }

    private void assertServes() {
        assertThat(quorum.awaitLeader().log.image().nextOffset()).isEqualTo(120);
        quorum.stop(1);
    }

    @Test
    void anEmptiedTermIsRebuiltFromTheMarkWithItsVoteSpent() throws Exception {
        try (var mark = new CommittedMark(storage.resolve("committed"))) {
            mark.synced(9, false);
        }
        Files.write(current.resolve("raft-meta"), new byte[0]);
        try (StorageDirectory opened = StorageDirectory.open(storage, 1)) {
            StartRepairs.checkAndRepair(opened);
        }
        assertThat(RaftMeta.read(current)).contains(RaftMeta.withVoteSpent(9));
        quorum.start(1);
        assertServes();

        Files.write(current.resolve("raft-meta"), new byte[0]);
        Files.write(storage.resolve("committed"), new byte[36]);
        assertRefused("raft-meta cannot be read");
    }

    /** If Ratis cannot move its snapshots aside, it deletes them before it moves the received one in. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPurgedLogNeedsItsSnapshotOrOneThatWasReceived(boolean isWhollyPurged) throws Exception {
        Node node = quorum.start(1);
        quorum.awaitLeader(); // closes the first segment
        await().until(() ->
                node.log.replication().appliedIndex() == node.log.reached().lastIndex());
        node.log.takeSnapshot().toCompletableFuture().join();
        quorum.stop(1);
        List<RaftFiles.Segment> segments = RaftFiles.segments(storage.resolve("raft"));
        for (RaftFiles.Segment segment : isWhollyPurged ? segments : segments.subList(0, 1)) {
            Files.delete(segment.file());
        }
        Path received = Files.move(current.resolveSibling("sm"), dir.resolve("received"));
        assertRefused(isWhollyPurged ? "is missing" : "the start of the log is lost");

        Files.move(
                received, Files.createDirectory(current.resolveSibling("tmp")).resolve("snapshot-1"));
        quorum.start(1);
        assertServes();
    }

    /** The first bytes of an entry of 1,000, in a segment that is preallocated. */
    private Path tear() throws IOException {
        byte[] torn = Arrays.copyOf(new byte[] {(byte) 0xe8, 7, 8, 1, 16, 121, 26, 5}, 4_096);
        return Files.write(openSegment(), torn, StandardOpenOption.APPEND);
    }

    @Test
    void anUnfinishedEntryBeyondTheMarkIsRemoved() throws Exception {
        tear();
        quorum.start(1);
        assertServes();
    }

    @Test
    void anUnfinishedEntryIsKeptIfTheMarkCannotBeRead() throws Exception {
        byte[] torn = Files.readAllBytes(tear());
        Files.delete(storage.resolve("committed"));
        assertRefused("shows whether it was acknowledged");
        assertThat(openSegment()).hasBinaryContent(torn);
    }

    @Test
    void aDamagedLastEntryWithinTheMarkIsKept() throws Exception {
        byte[] bytes = Files.readAllBytes(openSegment());
        bytes[bytes.length - 20] ^= 1;
        Files.write(openSegment(), bytes);
        assertRefused("the end of the log is lost");
        assertThat(openSegment()).hasBinaryContent(bytes);
    }

    /** After a power cut the mark may be old, so it does not protect the entries after the damage. */
    @Test
    void aLengthThatPointsBeyondLaterEntriesIsDamage() throws Exception {
        try (var mark = new CommittedMark(storage.resolve("committed"))) {
            mark.cutting(0, -1, 0);
        }
        byte[] bytes = Files.readAllBytes(openSegment());
        System.arraycopy(new byte[] {-1, -1, 0x7f}, 0, bytes, 8, 3);
        Files.write(openSegment(), bytes);
        assertThatThrownBy(() -> quorum.start(1)).hasMessageContaining("an invalid length (at byte 8)");
        assertThat(openSegment()).hasBinaryContent(bytes);
    }

    /** A leader replaces what was not committed: the crash may come before its entries are there. */
    @Test
    void markIsTakenBackBeforeALeaderCutsAndFollowsWhatReplacesIt() throws Exception {
        Path file = storage.resolve("own mark");
        try (var mark = new CommittedMark(file)) {
            mark.written(5, 100);
            mark.cutting(5, 97, 6);
            mark.written(5, 100); // the cut is not done yet
            assertThat(CommittedMark.read(file).reached().lastIndex()).isEqualTo(97);
            mark.written(6, 98);
            assertThat(CommittedMark.read(file).reached()).isEqualTo(new VoterPosition(0, 6, 98));
        }
    }

    /** The mark of a version that knew the index alone. */
    @Test
    void markOfAnOlderVersionStillCounts() throws Exception {
        Path mark = storage.resolve("committed");
        var bytes = java.nio.ByteBuffer.allocate(12).putLong(100_000);
        var crc = new java.util.zip.CRC32C();
        crc.update(bytes.array(), 0, 8);
        Files.write(mark, bytes.putInt((int) crc.getValue()).array());
        assertRefused("the end of the log is lost");
        try (var file = new RandomAccessFile(mark.toFile(), "rw")) {
            file.writeByte(1);
        }
        quorum.start(1);
    }

    @Test
    void logThatIsGoneWhileItsMarkSurvivedIsRefused() throws Exception {
        Files.delete(storage.resolve("bootstrapped"));
        DamagedFiles.deleteTree(storage.resolve("raft"));
        Files.createDirectories(storage.resolve("raft"));
        assertRefused("has no file raft-meta");
    }

    /** What is acknowledged and not yet applied counts: the mark follows what was written. */
    @Test
    void markFollowsWhatWasWrittenNotWhatWasApplied() throws Exception {
        var three = new QuorumHarness(dir.resolve("three"), 3, PATIENT);
        try (three) {
            Node leader = three.startAndElect();
            QuorumHarness.appendMany(leader, 10);
            three.awaitOffset(10);
            int leads = leader.storage.identity().nodeId();
            List<Integer> others =
                    List.of(1, 2, 3).stream().filter(id -> id != leads).toList();
            three.stop(others.get(0));
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> three.stop(others.get(1)));
            while (!stopped.isDone()) {
                QuorumHarness.append(leader, QuorumHarness.filler(10))
                        .toCompletableFuture()
                        .completeOnTimeout(AppendOutcome.REFUSED, 20, TimeUnit.MILLISECONDS)
                        .exceptionally(refused -> AppendOutcome.REFUSED)
                        .join();
            }
            long applied = leader.log.replication().appliedIndex();
            await().until(() -> leader.log.reached().lastIndex() > applied);
        }
    }
}
