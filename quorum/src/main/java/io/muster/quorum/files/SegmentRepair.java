package io.muster.quorum.files;

import io.muster.logging.SafeLogger;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.DurableFiles;
import io.muster.quorum.files.RaftFiles.Segment;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Finishes the changes of log segments that a crash interrupted, or whose failure Ratis 3.3 ignored. It removes no complete entry that the
 * newest snapshot does not replace. Stateless.
 */
public final class SegmentRepair {
    private static final SafeLogger LOG = SafeLogger.of(SegmentRepair.class);

    private SegmentRepair() {}

    /** Call it before Ratis opens the directory, and only if the log is known to reach its mark. May itself be interrupted anywhere. */
    public static void repair(Path raftDirectory) throws IOException {
        List<Segment> segments = RaftFiles.segments(raftDirectory);
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.open()
                    || i == segments.size() - 1
                    || segments.get(i + 1).firstIndex() <= segment.lastIndex()) {
                repairEnd(segment);
            }
        }
        dropReplaced(raftDirectory);
    }

    private static void repairEnd(Segment segment) throws IOException {
        Path file = segment.file();
        long lastIndex;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            LogSegmentReader.End end = LogSegmentReader.read(channel, file, segment.open(), entry -> {});
            lastIndex = segment.firstIndex() + end.entries() - 1;
            if (end.isUnfinished()) {
                LOG.warn("Removing the incomplete entry {} from {}; it was never acknowledged", lastIndex + 1, file);
                channel.truncate(end.bytes());
            }
            channel.force(
                    true); // Ratis takes whatever it reads for durable, but the previous process may not have synced it
        }
        if (lastIndex < segment.firstIndex()) {
            Files.delete(file);
            DurableFiles.syncDirectory(DurableFiles.parentOf(file));
        } else if (!segment.open() && lastIndex < segment.lastIndex()) {
            // A truncation shortens the file, and then renames it. Ratis would look for it under the new name.
            DurableFiles.publish(file, file.resolveSibling(RaftFiles.closedName(segment.firstIndex(), lastIndex)));
        }
    }

    /** Ratis refuses a gap between two segments, and every entry after a snapshot that is ahead of the log. */
    private static void dropReplaced(Path raftDirectory) throws IOException {
        List<RaftFiles.Snapshot> snapshots = RaftFiles.snapshots(raftDirectory);
        List<Segment> segments = RaftFiles.segments(raftDirectory);
        if (snapshots.isEmpty() || segments.isEmpty()) {
            return;
        }
        RaftFiles.Snapshot newest = snapshots.getLast();
        int replaced = RatisLogReader.lastEntry(raftDirectory).index() < newest.index()
                ? segments.size()
                : countBeforeGap(segments, newest.index());
        if (replaced > 0) {
            var unused = SnapshotFile.read(newest.file()); // nothing is deleted for a damaged one
            DurableFiles.syncDirectory(DurableFiles.parentOf(DurableFiles.parentOf(newest.file())));
            for (Segment segment : segments.subList(0, replaced)) {
                Files.delete(segment.file());
            }
            DurableFiles.syncDirectory(DurableFiles.parentOf(segments.get(0).file()));
        }
    }

    /** The segments before the last gap or overlap, if the rest continues the snapshot. A purge has failed to delete them. */
    private static int countBeforeGap(List<Segment> segments, long snapshotIndex) {
        int first = segments.size() - 1;
        while (first > 0
                && segments.get(first - 1).lastIndex() == segments.get(first).firstIndex() - 1) {
            first--;
        }
        return segments.get(first).firstIndex() <= snapshotIndex + 1 ? first : 0;
    }
}
