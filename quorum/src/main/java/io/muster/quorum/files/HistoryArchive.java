package io.muster.quorum.files;

import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.FileTree;
import io.muster.quorum.HistoryRetention;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps log segments and snapshots after Ratis has deleted them, as hard links. Ratis never reads them, so they cost no memory and no time
 * at startup. Each update derives the content from the files alone, so a crash needs no repair. Not thread-safe.
 */
public final class HistoryArchive {
    private static final SafeLogger LOG = SafeLogger.of(HistoryArchive.class);

    private static final long DAY_MS = 24 * 3_600_000L;
    /** An operator who sets a lower limit expects a short history. */
    private static final long WARNING_BYTES_MIN = 64L << 20;

    private final Path raftDirectory;
    private final HistoryRetention retention;
    private boolean hasWarned;

    public HistoryArchive(Path raftDirectory, HistoryRetention retention) {
        this.raftDirectory = raftDirectory;
        this.retention = retention;
    }

    /** Adds the files that the newest snapshot covers, and deletes expired ones. A failure is only logged, because Raft can continue. */
    public void update(long nowMs) {
        try (OpenLog open = OpenLog.of(raftDirectory)) {
            if (open.snapshots().isEmpty()) {
                return;
            }
            RaftFiles.Snapshot newest = open.snapshots().getLast();
            Path directory = ArchiveFiles.directory(newest.file());
            Map<Path, Path> wanted = select(open, newest.index(), nowMs);
            // A listing can miss a segment that Ratis is renaming, which would look like a gap.
            if (!open.segments().isEmpty() && open.segments().get(0).firstIndex() <= firstIndex()) {
                for (Path file : RaftFiles.list(directory)) {
                    if (!wanted.containsKey(file)) {
                        FileTree.delete(file);
                    }
                }
            }
            wanted.keySet().removeIf(Files::exists);
            if (!wanted.isEmpty()) {
                DurableFiles.createDirectories(directory);
                for (Map.Entry<Path, Path> file : wanted.entrySet()) {
                    add(file.getValue(), file.getKey());
                }
                DurableFiles.syncDirectory(directory);
            }
        } catch (IOException | UncheckedIOException | MusterException e) {
            LOG.warn(
                    "Could not update the history archive in {}, so older history may be lost; check the disk: {}",
                    raftDirectory,
                    e.toString());
        }
    }

    private long firstIndex() {
        return RaftFiles.segments(raftDirectory).stream()
                .mapToLong(RaftFiles.Segment::firstIndex)
                .min()
                .orElse(-1);
    }

    /** The files that belong in the archive, each with its source. */
    private Map<Path, Path> select(OpenLog open, long committedIndex, long nowMs) throws IOException {
        var log = new RetainedLog(raftDirectory, open);
        List<RetainedLog.Start> starts = log.starts();
        Map<Path, Path> wanted = new LinkedHashMap<>();
        long bytes = 0;
        long lastIndex = committedIndex;
        for (int i = starts.size() - 1; i >= 0; i--) {
            RetainedLog.Start start = starts.get(i);
            if (i > 0 && log.shareSegment(starts.get(i - 1), start)) {
                continue; // one snapshot per segment, or snapshots would take most of the space
            }
            Map<Path, Path> files = files(log, start, lastIndex);
            for (Path source : files.values()) {
                bytes += open.read(source, FileChannel::size);
            }
            if (bytes > retention.bytes()) {
                warnIfShort(nowMs - start.point().timestampMs());
                break;
            }
            wanted.putAll(files);
            if (start.point().timestampMs() < nowMs - retention.ms()) {
                break;
            }
            lastIndex = start.index();
        }
        return wanted;
    }

    private void warnIfShort(long keptMs) {
        if (!hasWarned && keptMs < Math.min(DAY_MS, retention.ms()) && retention.bytes() >= WARNING_BYTES_MIN) {
            hasWarned = true;
            LOG.warn(
                    "The history reaches back less than {} minutes, because it has filled history.retention.bytes. Raise that"
                            + " limit, or save checkpoints less often.",
                    keptMs / 60_000 + 1);
        }
    }

    /** The snapshot of {@code start}, and the segments after it that end at or before {@code lastIndex}. */
    private static Map<Path, Path> files(RetainedLog log, RetainedLog.Start start, long lastIndex) {
        Map<Path, Path> files = new LinkedHashMap<>();
        RaftFiles.Snapshot snapshot = start.snapshot();
        if (snapshot != null) {
            files.put(ArchiveFiles.of(snapshot), snapshot.file());
        }
        log.segmentsAfter(start).stream()
                .takeWhile(segment -> segment.lastIndex() <= lastIndex)
                .forEach(segment -> files.put(ArchiveFiles.of(segment), segment.file()));
        return files;
    }

    private static void add(Path source, Path target) throws IOException {
        try {
            Files.createLink(target, source);
        } catch (UnsupportedOperationException | FileSystemException noHardLinks) {
            Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
            Files.copy(source, temporary, StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel copy = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                copy.force(true);
            }
            DurableFiles.publish(temporary, target);
        }
    }
}
