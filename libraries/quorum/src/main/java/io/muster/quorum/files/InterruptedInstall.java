package io.muster.quorum.files;

import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Ratis installs a leader's snapshot in three steps: it moves {@code sm} aside, moves the new one in, and drops the old log. Version 3.3.0
 * does not go on after a crash between them. Stateless.
 */
public final class InterruptedInstall {
    private InterruptedInstall() {}

    /** Takes the first step back, or does the last. Call it before Ratis opens the directory. May itself be interrupted anywhere. */
    public static void repair(Path raftDirectory) throws IOException {
        for (Path group : RaftFiles.list(raftDirectory)) {
            putSnapshotsBack(group);
        }
        dropOvertakenLog(raftDirectory);
    }

    /** The log may begin after them, so it is of no use alone. */
    private static void putSnapshotsBack(Path group) throws IOException {
        Path snapshots = group.resolve("sm");
        Optional<Path> aside = RaftFiles.list(group).stream()
                .filter(dir -> String.valueOf(dir.getFileName()).startsWith("sm.tmp"))
                .max(Comparator.naturalOrder());
        if (aside.isPresent() && !Files.exists(snapshots)) {
            Files.move(aside.get(), snapshots);
            DurableFiles.syncDirectory(group);
        }
    }

    /** Ratis would keep its open segment, and refuse every entry after the snapshot for the gap between them. */
    private static void dropOvertakenLog(Path raftDirectory) throws IOException {
        List<RaftFiles.Snapshot> snapshots = RaftFiles.snapshots(raftDirectory);
        List<RaftFiles.Segment> segments = RaftFiles.segments(raftDirectory);
        if (snapshots.isEmpty() || segments.isEmpty()) {
            return;
        }
        RaftFiles.Snapshot newest = snapshots.get(snapshots.size() - 1);
        if (RatisLogReader.lastEntry(raftDirectory).index() < newest.index()) {
            var unused = SnapshotFile.read(newest.file()); // nothing is deleted for a damaged one
            DurableFiles.syncDirectory(DurableFiles.parentOf(DurableFiles.parentOf(newest.file())));
            for (RaftFiles.Segment segment : segments) {
                Files.delete(segment.file());
            }
            DurableFiles.syncDirectory(DurableFiles.parentOf(segments.get(0).file()));
        }
    }
}
