package io.muster.quorum.files;

import io.muster.error.MusterException;
import io.muster.log.v1.SnapshotHeader;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.HistoryStart;
import io.muster.metadata.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Raft log, extended backwards by the archived files that precede it without a gap. Immutable. */
final class RetainedLog {
    private static final SafeLogger LOG = SafeLogger.of(RetainedLog.class);

    /** @param snapshot null for the beginning of the log */
    record Start(HistoryStart point, RaftFiles.@Nullable Snapshot snapshot) {
        /** The last Raft index before it. */
        long index() {
            return snapshot == null ? -1 : snapshot.index();
        }
    }

    /** By last index. */
    private final TreeMap<Long, RaftFiles.Segment> segments = new TreeMap<>();

    private final List<Start> starts = new ArrayList<>();

    RetainedLog(Path raftDirectory, OpenLog open) throws IOException {
        long firstIndex = open.segments().isEmpty()
                ? open.snapshots().stream()
                                .mapToLong(RaftFiles.Snapshot::index)
                                .max()
                                .orElse(-1)
                        + 1
                : open.segments().get(0).firstIndex();
        open.segments().forEach(segment -> segments.put(segment.lastIndex(), segment));
        List<RaftFiles.Segment> archived = ArchiveFiles.segments(raftDirectory);
        archived.sort(Comparator.comparingLong(RaftFiles.Segment::firstIndex).reversed());
        for (RaftFiles.Segment segment : archived) {
            if (segment.lastIndex() == firstIndex - 1) {
                segments.put(segment.lastIndex(), segment);
                firstIndex = segment.firstIndex();
            }
        }
        if (firstIndex == 0) {
            starts.add(new Start(HistoryStart.ORIGIN, null));
        }
        TreeMap<Long, RaftFiles.Snapshot> snapshots = new TreeMap<>();
        Stream.concat(ArchiveFiles.snapshots(raftDirectory).stream(), open.snapshots().stream())
                .forEach(snapshot -> snapshots.put(snapshot.index(), snapshot));
        for (RaftFiles.Snapshot snapshot : snapshots.tailMap(firstIndex - 1).values()) {
            try {
                SnapshotHeader header =
                        open.read(snapshot.file(), channel -> SnapshotFile.header(channel, snapshot.file()));
                starts.add(new Start(new HistoryStart(header.getNextOffset(), header.getTimestampMs()), snapshot));
            } catch (MusterException e) {
                LOG.warn("The history cannot begin at Raft index {}: {}", snapshot.index(), e.getMessage());
            }
        }
    }

    /** Oldest first. */
    List<Start> starts() {
        return List.copyOf(starts);
    }

    /** The segments with entries after {@code start}, in order. */
    List<RaftFiles.Segment> segmentsAfter(Start start) {
        return List.copyOf(segments.tailMap(start.index(), false).values());
    }

    /** True if replays from both begin in the same segment. */
    boolean shareSegment(Start one, Start other) {
        return Objects.equals(segments.higherKey(one.index()), segments.higherKey(other.index()));
    }
}
