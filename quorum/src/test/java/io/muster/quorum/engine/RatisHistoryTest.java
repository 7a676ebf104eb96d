package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.HistoryReader;
import io.muster.quorum.HistoryRetention;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.HistoryArchive;
import io.muster.quorum.files.RaftFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class RatisHistoryTest {
    @TempDir
    private Path dir;

    /** Keeps the offsets that it hears, up to a number of them. */
    private static final class Offsets implements HistoryReader {
        private final int wanted;
        private final List<Long> heard = new ArrayList<>();
        private long first = -1;

        Offsets(int wanted) {
            this.wanted = wanted;
        }

        @Override
        public void begins(MetadataImage image) {
            first = image.nextOffset();
        }

        @Override
        public boolean next(Applied applied) {
            heard.add(applied.offset());
            return heard.size() < wanted;
        }
    }

    @Test
    void aRunningVoterTellsItsWholeLogAndStopsWhenToldTo() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node node = quorum.start(1);
            quorum.awaitLeader();
            QuorumHarness.appendMany(node, 30);

            var all = new Offsets(Integer.MAX_VALUE);
            node.log.readHistory(all);
            assertThat(all.first).isZero();
            assertThat(all.heard).hasSize(30).startsWith(0L).endsWith(29L);

            var some = new Offsets(7);
            node.log.readHistory(some);
            assertThat(some.heard).hasSize(7);
        }
    }

    @Test
    void theHistoryOutlivesAPurgeAndARestartUntilItExpires() throws Exception {
        try (var quorum = new QuorumHarness(
                dir, 1, settings -> settings.withSnapshots(100, 200).withSegmentBytes(1 << 16))) {
            Node node = quorum.start(1);
            quorum.awaitLeader();
            await().until(() -> {
                QuorumHarness.appendMany(node, 100);
                return RaftFiles.segments(node.storage.raftDirectory()).get(0).firstIndex() > 0;
            });
            long next = node.log.image().nextOffset();
            node.log.takeSnapshot().toCompletableFuture().join();
            quorum.stop(1);
            RatisMetadataLog restarted = quorum.start(1).log;
            quorum.awaitLeader();

            var retained = new Offsets(Integer.MAX_VALUE);
            restarted.readHistory(retained);
            assertThat(retained.heard)
                    .isEqualTo(LongStream.range(0, next).boxed().toList());
            var newest = new Offsets(Integer.MAX_VALUE);
            restarted.readHistory(next - 1, newest);
            assertThat(newest.first).isPositive();
            assertThat(newest.heard).endsWith(next - 1);

            new HistoryArchive(node.storage.raftDirectory(), new HistoryRetention(0, 0)).update(0);
            var all = new Offsets(Integer.MAX_VALUE);
            restarted.readHistory(all);
            assertThat(all.first).isPositive().isLessThan(next);
            assertThat(all.heard)
                    .hasSize((int) (next - all.first))
                    .startsWith(all.first)
                    .endsWith(next - 1);
        }
    }
}
