package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.storage.FileTree;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RaftFiles;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("gate")
class LostFilesTest {
    private static final int SEGMENT_BYTES = 1 << 16;

    @TempDir
    Path dir;

    enum Loss {
        DIRECTORY,
        SEGMENT,
        MARK,
        SEGMENT_REPLACED,
        MARK_REPLACED;

        void applyTo(Node node) throws IOException {
            Path segment =
                    RaftFiles.segments(node.storage.raftDirectory()).getLast().file();
            switch (this) {
                case DIRECTORY -> FileTree.delete(node.storage.path());
                case SEGMENT -> Files.delete(segment);
                case MARK -> Files.delete(node.storage.committedMark());
                case SEGMENT_REPLACED -> replaceWithCopy(segment);
                case MARK_REPLACED -> replaceWithCopy(node.storage.committedMark());
            }
        }

        private static void replaceWithCopy(Path file) throws IOException {
            Files.move(Files.copy(file, file.resolveSibling("copy")), file, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void assertHaltedWithItsImage(Node node, long nextOffset) {
        await().until(() -> node.listener.heard.contains("leader -1"));
        assertThat(node.listener.failures).singleElement().asString().contains("were deleted or replaced");
        assertThat(node.log.image().nextOffset()).isEqualTo(nextOffset);
        assertThat(node.log.voterView())
                .hasValueSatisfying(view -> assertThat(view.isDurable()).isFalse());
    }

    @ParameterizedTest
    @EnumSource
    void aSoleVoterCommitsNothingAfterALoss(Loss loss) throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.startAndElect();
            QuorumHarness.appendMany(node, 3);

            loss.applyTo(node);

            assertThat(QuorumHarness.outcome(QuorumHarness.append(node, QuorumHarness.filler(3))))
                    .isNotEqualTo(AppendOutcome.COMMITTED);
            assertHaltedWithItsImage(node, 3);
        }
    }

    /** Ratis fails on the missing file before it flushes. */
    @Test
    void itKeepsItsViewIfTheNextEntryBeginsASegment() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings.withSegmentBytes(SEGMENT_BYTES))) {
            Node node = quorum.startAndElect();
            QuorumHarness.appendMany(node, 1);
            QuorumHarness.outcome(QuorumHarness.append(node, QuorumHarness.noise("full", SEGMENT_BYTES)));

            Loss.SEGMENT.applyTo(node);

            assertThat(QuorumHarness.outcome(QuorumHarness.append(node, QuorumHarness.filler(2))))
                    .isNotEqualTo(AppendOutcome.COMMITTED);
            assertHaltedWithItsImage(node, 2);
        }
    }

    @Test
    void anIdleVoterNoticesByItself() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.startAndElect();
            QuorumHarness.appendMany(node, 3);

            Loss.DIRECTORY.applyTo(node);

            assertHaltedWithItsImage(node, 3);
        }
    }

    @Test
    void aFollowerDoesNotVote() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000))) {
            Node node = quorum.start(1);
            var leader = new ScriptedLeader(quorum, 1);
            var entry = leader.configuration(0, 1, 2, 3);
            leader.append(null, 0, entry);
            await().until(() -> node.log.voterView().isPresent());

            Loss.SEGMENT.applyTo(node);

            assertThatThrownBy(() -> new ScriptedLeader(quorum, 2).requestVote(entry))
                    .isInstanceOf(RuntimeException.class);
            assertHaltedWithItsImage(node, 0);
            assertThat(node.log.reached().term()).isOne();
        }
    }

    @Test
    void aLeaderCannotCommitWithFollowersWhoseFilesAreGone() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 3);
            quorum.awaitOffset(3);
            for (Node node : quorum.nodes()) {
                if (!node.equals(leader)) {
                    Loss.DIRECTORY.applyTo(node);
                }
            }

            assertThat(QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.filler(3))))
                    .isNotEqualTo(AppendOutcome.COMMITTED);
            assertThat(leader.log.image().nextOffset()).isEqualTo(3);
        }
    }

    @Test
    void rollsPurgesInstallsAndHardLinksRaiseNoAlarm() throws Exception {
        try (var quorum = new QuorumHarness(
                dir.resolve("quorum"),
                3,
                settings -> QuorumHarness.PATIENT
                        .apply(settings)
                        .withSegmentBytes(SEGMENT_BYTES)
                        .withSnapshots(20, 1))) {
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 1);
            int away = leader.storage.identity().nodeId() % 3 + 1;
            quorum.stop(away);
            var isOver = new AtomicBoolean();
            var checks = CompletableFuture.runAsync(
                    () -> {
                        while (!isOver.get()) {
                            leader.log.checkFiles();
                        }
                    },
                    SharedThreads.BLOCKING);
            try {
                Path links = linkAll(leader.storage.path(), dir.resolve("links"));
                for (int i = 0; i < 150; i++) {
                    assertThat(QuorumHarness.outcome(
                                    QuorumHarness.append(leader, QuorumHarness.noise("r" + i, 20_000))))
                            .isEqualTo(AppendOutcome.COMMITTED);
                }
                FileTree.delete(links);
            } finally {
                isOver.set(true);
            }
            checks.join();
            Node returned = quorum.start(away);
            QuorumHarness.appendMany(leader, 1);
            quorum.awaitOffset(152);

            assertThat(returned.listener.heard).anyMatch(event -> event.startsWith("replaced"));
            for (Node node : quorum.nodes()) {
                node.log.checkFiles();
                assertThat(node.log.halt()).isEmpty();
            }
        }
    }

    /** Like {@code cp -al}. */
    private static Path linkAll(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path link = to.resolve(from.relativize(file));
                var _ = Files.isDirectory(file) ? Files.createDirectories(link) : Files.createLink(link, file);
            }
        }
        return to;
    }
}
