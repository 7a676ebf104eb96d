package io.muster.quorum.engine;

import io.muster.quorum.QuorumSettings;
import io.muster.quorum.files.RaftFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a snapshot is due, and how much of the Raft log to purge after it. Ratis's own policy counts only entries, whatever their size.
 * Confined to Ratis's updater thread.
 */
final class LogCompaction {
    /** A larger image raises the limit to its own size, so that snapshots never cost more writes than the log. */
    private static final long SNAPSHOT_INTERVAL_BYTES = 16 << 20;

    private final QuorumSettings settings;
    private final Path raftDirectory;
    private long snapshotIndex = -1;
    private long intervalBytes = SNAPSHOT_INTERVAL_BYTES;

    /** The last index of the newest snapshot, which may still be in progress. */
    private long intervalStart = -1;

    private long bytesInInterval;

    LogCompaction(QuorumSettings settings, Path raftDirectory) {
        this.settings = settings;
        this.raftDirectory = raftDirectory;
    }

    /** Counts an applied entry. Returns true if a snapshot is due. */
    boolean applied(long index, int bytes) {
        bytesInInterval += bytes;
        return index - intervalStart >= settings.snapshotIntervalEntries() || bytesInInterval >= intervalBytes;
    }

    /** A snapshot up to this index was started or loaded. */
    void beginInterval(long index) {
        intervalStart = index;
        bytesInInterval = 0;
    }

    /** If {@code latest} is new, passes the last index that is no longer needed to {@code purge}. */
    void purgeBehind(@Nullable SingleFileSnapshotInfo latest, long appliedIndex, LongConsumer purge) {
        if (latest == null || latest.getIndex() <= snapshotIndex) {
            return;
        }
        snapshotIndex = latest.getIndex();
        intervalBytes = Math.max(SNAPSHOT_INTERVAL_BYTES, size(latest.getFile().getPath()));
        long byEntries = appliedIndex - settings.preservedEntries();
        purge.accept(Math.min(snapshotIndex, Math.max(byEntries, bySize())));
    }

    /** A large log keeps fewer entries, but reaches back to the oldest snapshot, where the history then begins. */
    private long bySize() {
        int kept = settings.snapshotsKept();
        List<RaftFiles.Snapshot> snapshots = RaftFiles.snapshots(raftDirectory);
        List<RaftFiles.Segment> segments = RaftFiles.segments(raftDirectory);
        long bytes = 0;
        for (int i = segments.size() - 1; i >= 0 && snapshots.size() >= kept; i--) {
            bytes += size(segments.get(i).file());
            if (bytes > kept * intervalBytes) {
                long oldest = snapshots.get(snapshots.size() - kept).index();
                return Math.min(oldest, segments.get(i).lastIndex());
            }
        }
        return -1;
    }

    /** 0 for a file that Ratis has just renamed or deleted. */
    private static long size(Path file) {
        return file.toFile().length();
    }
}
