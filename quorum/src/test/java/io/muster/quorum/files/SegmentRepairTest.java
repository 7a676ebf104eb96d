package io.muster.quorum.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentRepairTest {
    @TempDir
    private Path raft;

    private void segment(String name, long first, long last) throws IOException {
        Path file = Files.createDirectories(raft.resolve("group/current")).resolve(name);
        try (var out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, 1 << 16, 1 << 12, ByteBuffer.allocate(1 << 10))) {
            for (long index = first; index <= last; index++) {
                out.write(LogEntryProto.newBuilder().setTerm(1).setIndex(index).build());
            }
        }
    }

    private void snapshot(long index) throws IOException {
        Path file = Files.createDirectories(raft.resolve("group/sm")).resolve("snapshot.1_" + index);
        SnapshotFile.write(MetadataImage.EMPTY, file);
        Files.createFile(file.resolveSibling(file.getFileName() + ".md5"));
    }

    private List<String> repaired() throws IOException {
        SegmentRepair.repair(raft);
        return RaftFiles.segments(raft).stream()
                .map(segment -> String.valueOf(segment.file().getFileName()))
                .toList();
    }

    @Test
    void anIntactLogKeepsItsSegments() throws IOException {
        segment("log_0-9", 0, 9);
        segment("log_inprogress_10", 10, 12);
        snapshot(11);

        assertThat(repaired()).containsExactly("log_0-9", "log_inprogress_10");
    }

    @Test
    void aTruncatedSegmentGetsItsNewName() throws IOException {
        segment("log_0-9", 0, 5);
        assertThat(repaired()).containsExactly("log_0-5");

        segment("log_6-20", 6, 10);
        segment("log_inprogress_11", 11, 12); // an earlier release went on without the rename
        assertThat(repaired()).containsExactly("log_0-5", "log_6-10", "log_inprogress_11");
    }

    @Test
    void theEmptySegmentAfterAFailedTruncationIsDeleted() throws IOException {
        segment("log_inprogress_0", 0, 9);
        segment("log_inprogress_6", 6, 5);

        assertThat(repaired()).containsExactly("log_inprogress_0");
    }

    @Test
    void segmentsBeforeAGapAreDeletedOnlyIfASnapshotCoversIt() throws IOException {
        segment("log_0-9", 0, 9);
        segment("log_20-29", 20, 29);
        segment("log_inprogress_30", 30, 31);
        snapshot(18);
        assertThat(repaired()).hasSize(3);

        snapshot(19);
        assertThat(repaired()).containsExactly("log_20-29", "log_inprogress_30");
    }

    @Test
    void aLogThatEndsBeforeTheSnapshotIsDeleted() throws IOException {
        segment("log_inprogress_0", 0, 9);
        snapshot(10);

        assertThat(repaired()).isEmpty();
    }
}
