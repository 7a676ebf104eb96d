package io.muster.quorum.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.HistoryStart;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.quorum.HistoryRetention;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each segment has 10 entries and 10,000 bytes. The offset and the time of a snapshot equal its index. */
class HistoryArchiveTest {
    private static final HistoryRetention AMPLE = new HistoryRetention(1_000, 1_000_000);

    @TempDir
    private Path raft;

    /** Writes four segments with two snapshots each, and purges all but the newest of each. */
    private void run(HistoryRetention retention) throws IOException {
        for (int first = 0; first < 40; first += 10) {
            write(first);
            new HistoryArchive(raft, retention).update(first + 10);
            purge(first);
        }
    }

    private void write(int first) throws IOException {
        Path current = Files.createDirectories(raft.resolve("group/current"));
        Path snapshots = Files.createDirectories(raft.resolve("group/sm"));
        Files.write(current.resolve("log_" + first + "-" + (first + 9)), new byte[10_000]);
        for (int index : List.of(first + 2, first + 6)) {
            var header = ImageWriter.header(MetadataImage.EMPTY).toBuilder()
                    .setNextOffset(index)
                    .setTimestampMs(index);
            try (var out = Files.newOutputStream(snapshots.resolve("snapshot.1_" + index))) {
                SnapshotFile.write(new ImageLoader(header.build()).finish(), out);
            }
            Files.createFile(snapshots.resolve("snapshot.1_" + index + ".md5"));
        }
    }

    private void purge(int first) throws IOException {
        for (RaftFiles.Segment segment : RaftFiles.segments(raft)) {
            if (segment.firstIndex() < first) {
                Files.delete(segment.file());
            }
        }
        for (RaftFiles.Snapshot snapshot : RaftFiles.snapshots(raft)) {
            if (snapshot.index() < first + 6) {
                Files.delete(snapshot.file());
            }
        }
    }

    private List<Long> starts() {
        return RatisLogReader.historyStarts(raft).stream()
                .map(HistoryStart::offset)
                .toList();
    }

    private List<String> archived() {
        return RaftFiles.list(raft.resolve("group/history")).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .toList();
    }

    @Test
    void itKeepsCommittedSegmentsAndOneSnapshotForEach() throws IOException {
        run(AMPLE);

        assertThat(starts()).containsExactly(0L, 12L, 22L, 32L, 36L);
        assertThat(archived()).contains("entries_20-29").doesNotContain("entries_30-39");
    }

    @Test
    void filesExpireOnlyWhenAllTheirChangesHave() throws IOException {
        run(AMPLE);
        var archive = new HistoryArchive(raft, AMPLE);

        archive.update(1_012);
        assertThat(starts()).startsWith(0L);
        archive.update(1_013);
        assertThat(starts()).startsWith(12L);
        archive.update(9_999);
        assertThat(archived()).containsExactly("image_1_32");
    }

    @Test
    void theSizeLimitDeletesTheOldestFiles() throws IOException {
        run(new HistoryRetention(1_000, 20_000));
        assertThat(archived()).containsExactly("entries_20-29", "image_1_22", "image_1_32");

        new HistoryArchive(raft, new HistoryRetention(1_000, 0)).update(40);
        assertThat(archived()).isEmpty();
        assertThat(starts()).containsExactly(36L);
    }

    @Test
    void theHistoryBeginsAgainAfterASnapshotFromTheLeader() throws IOException {
        run(AMPLE);
        write(90);
        purge(90);

        assertThat(starts()).containsExactly(96L);
        new HistoryArchive(raft, AMPLE).update(100);
        assertThat(archived()).containsExactly("image_1_96");
    }

    @Test
    void aDamagedFileIsNamedAndCanBeDeleted() throws IOException {
        run(AMPLE);
        Path damaged = Files.writeString(raft.resolve("group/history/entries_0-9"), "noise");
        Files.writeString(raft.resolve("group/history/image_1_12"), "noise");

        assertThatThrownBy(() -> RatisLogReader.readHistoryWhile(raft, 0, item -> true))
                .hasMessageContainingAll(damaged.toString(), "delete it");
        Files.delete(damaged);
        assertThat(starts()).startsWith(22L);
    }
}
