package io.muster.quorum.files;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The segments and snapshots of a log, held open so that they stay readable while a running node renames or purges them. Not thread-safe. */
final class OpenLog implements AutoCloseable {
    private final List<RaftFiles.Segment> segments;
    private final List<RaftFiles.Snapshot> snapshots;
    private final Map<Path, FileChannel> channels = new HashMap<>();

    private OpenLog(Path raftDirectory, boolean withSnapshots) {
        // In this order, because a segment is purged only after the snapshot that covers it exists.
        segments = RaftFiles.segments(raftDirectory);
        snapshots = withSnapshots ? RaftFiles.snapshots(raftDirectory) : List.of();
    }

    static OpenLog of(Path raftDirectory) throws IOException {
        return open(raftDirectory, true);
    }

    /** Opens no snapshot, so an unreadable one does not matter. */
    static OpenLog ofSegments(Path raftDirectory) throws IOException {
        return open(raftDirectory, false);
    }

    /** Retries for as long as files disappear between the listing and their opening. */
    private static OpenLog open(Path raftDirectory, boolean withSnapshots) throws IOException {
        OpenLog log = new OpenLog(raftDirectory, withSnapshots);
        while (true) {
            try {
                log.openAll();
                return log;
            } catch (NoSuchFileException e) {
                OpenLog again = new OpenLog(raftDirectory, withSnapshots);
                if (again.segments.equals(log.segments) && again.snapshots.equals(log.snapshots)) {
                    throw e;
                }
                log = again;
            }
        }
    }

    private void openAll() throws IOException {
        try {
            for (RaftFiles.Snapshot snapshot : snapshots) {
                channels.put(snapshot.file(), FileChannel.open(snapshot.file(), StandardOpenOption.READ));
            }
            for (RaftFiles.Segment segment : segments) {
                channels.put(segment.file(), FileChannel.open(segment.file(), StandardOpenOption.READ));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    List<RaftFiles.Segment> segments() {
        return segments;
    }

    List<RaftFiles.Snapshot> snapshots() {
        return snapshots;
    }

    FileChannel channel(Path file) {
        return Objects.requireNonNull(channels.get(file));
    }

    interface Reading<T> {
        T from(FileChannel channel) throws IOException;
    }

    /** Reads one of these files, or one of the history archive. Those are too many to hold open. */
    <T> T read(Path file, Reading<T> reading) throws IOException {
        if (channels.containsKey(file)) {
            return reading.from(channel(file));
        }
        try (FileChannel archived = FileChannel.open(file, StandardOpenOption.READ)) {
            return reading.from(archived);
        } catch (NoSuchFileException e) {
            throw new MusterException(
                    ErrorCode.UNAVAILABLE, "The history file " + file + " expired during the read; retry.", e);
        } catch (MusterException e) {
            if (e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    "The history file " + file
                            + " is damaged or from a newer version. Raft does not need it: delete it, and the history begins later.",
                    e);
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel channel : channels.values()) {
            channel.close();
        }
    }
}
