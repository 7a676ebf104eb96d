package io.muster.quorum.files;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.HistoryStart;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.wire.ProtobufBridge;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Reads the Raft log of a storage directory from its files. It takes no lock and changes nothing, so the node may be
 * running; it then reads the log as it was at one moment. A later leader may still replace entries after the commit
 * index. Stateless.
 */
public final class RatisLogReader {
    private RatisLogReader() {}

    /** An item of the log. */
    public sealed interface Item {
        /** The state after {@code index}, from which the log starts if earlier entries were purged. */
        record Snapshot(long index, long term, MetadataImage image, Path file) implements Item {}

        /** An entry of Muster. */
        record Entry(long index, long term, LogEntry entry) implements Item {}

        /** The list of voters changed, or a leader began its term. */
        record Configuration(long index, long term, List<String> voters) implements Item {}

        /** An entry of Raft's own. */
        record Metadata(long index, long term, long commitIndex) implements Item {}

        /** The last entry is incomplete and not committed. */
        record UnfinishedTail(Path file) implements Item {}
    }

    /** The term and index of the last whole entry. */
    public record Last(long term, long index) {}

    /**
     * Passes the whole log to {@code out}, in order.
     *
     * @param storageDir a formatted directory
     * @throws MusterException FAILED_PRECONDITION if it is not formatted; CORRUPT if the log is damaged; everything
     *     before the damage was passed on
     */
    public static void read(Path storageDir, Consumer<Item> out) {
        readWhile(storageDir, item -> {
            out.accept(item);
            return true;
        });
    }

    /** Like {@link #read}, until {@code out} returns false. */
    public static void readWhile(Path storageDir, Predicate<Item> out) {
        StorageDirectory.read(storageDir);
        readLogWhile(StorageDirectory.raftDirectory(storageDir), out);
    }

    /** Like {@link #readWhile}, for the directory in which Ratis keeps the log. */
    public static void readLogWhile(Path raftDirectory, Predicate<Item> out) {
        readUntilRejected(all -> readAll(raftDirectory, all), out);
    }

    /** Like {@link #readLogWhile}, including the history archive. May skip batches before {@code fromOffset}. */
    public static void readHistoryWhile(Path raftDirectory, long fromOffset, Predicate<Item> out) {
        readUntilRejected(all -> readRetained(raftDirectory, fromOffset, all), out);
    }

    /** The points from which {@link #readHistoryWhile} can begin, oldest first. Never empty. */
    public static List<HistoryStart> historyStarts(Path raftDirectory) {
        try (OpenLog open = OpenLog.of(raftDirectory)) {
            List<RetainedLog.Start> starts = new RetainedLog(raftDirectory, open).starts();
            return starts.isEmpty()
                    ? List.of(HistoryStart.ORIGIN)
                    : starts.stream().map(RetainedLog.Start::point).toList();
        } catch (IOException e) {
            throw unreadable(raftDirectory, e);
        }
    }

    private static void readRetained(Path raftDirectory, long fromOffset, Consumer<Item> out) {
        try (OpenLog open = OpenLog.of(raftDirectory)) {
            var log = new RetainedLog(raftDirectory, open);
            RetainedLog.Start start = log.starts().stream()
                    .reduce((older, newer) -> newer.point().offset() <= fromOffset ? newer : older)
                    .orElse(null);
            if (start == null) {
                readAll(raftDirectory, out); // blank, or it reports the damage
                return;
            }
            RaftFiles.Snapshot snapshot = start.snapshot();
            if (snapshot != null) {
                out.accept(load(open, snapshot));
            }
            readSegments(open, log.segmentsAfter(start), start.index(), out);
        } catch (IOException e) {
            throw unreadable(raftDirectory, e);
        }
    }

    private static void readUntilRejected(Consumer<Consumer<Item>> source, Predicate<Item> out) {
        try {
            source.accept(item -> {
                if (!out.test(item)) {
                    throw new Enough();
                }
            });
        } catch (Enough enough) {
            return;
        }
    }

    private static void readAll(Path raftDirectory, Consumer<Item> out) {
        try (OpenLog open = OpenLog.of(raftDirectory)) {
            long from = open.segments().isEmpty()
                    ? Long.MAX_VALUE
                    : open.segments().get(0).firstIndex();
            long after = from > 0 ? snapshot(raftDirectory, open, from, out) : -1;
            readSegments(open, open.segments(), after, out);
        } catch (IOException e) {
            throw unreadable(raftDirectory, e);
        }
    }

    private static void readSegments(OpenLog open, List<RaftFiles.Segment> segments, long after, Consumer<Item> out)
            throws IOException {
        long expected = -1;
        for (RaftFiles.Segment segment : segments) {
            if (expected >= 0 && segment.firstIndex() != expected) {
                throw LogSegmentReader.damaged(
                        segment.file(),
                        0,
                        "starts at index " + segment.firstIndex() + " and " + expected + " is missing");
            }
            var sink = new Sink(out, after, segment);
            LogSegmentReader.End end = open.read(
                    segment.file(), channel -> LogSegmentReader.read(channel, segment.file(), segment.open(), sink));
            expected = sink.next;
            if (end.isUnfinished()) {
                out.accept(new Item.UnfinishedTail(segment.file()));
            }
        }
    }

    private static MusterException unreadable(Path raftDirectory, IOException e) {
        return new MusterException(
                ErrorCode.CORRUPT, "The log in " + raftDirectory + " cannot be read (" + e + "); check the disk.", e);
    }

    private static Item.Snapshot load(OpenLog open, RaftFiles.Snapshot snapshot) throws IOException {
        MetadataImage image = open.read(snapshot.file(), channel -> SnapshotFile.read(channel, snapshot.file()));
        return new Item.Snapshot(snapshot.index(), snapshot.term(), image, snapshot.file());
    }

    /**
     * The snapshots on disk, oldest first.
     *
     * @throws MusterException FAILED_PRECONDITION if the directory is not formatted; CORRUPT if a snapshot is damaged
     */
    public static List<Item.Snapshot> snapshots(Path storageDir) {
        StorageDirectory.read(storageDir);
        List<Item.Snapshot> found = new ArrayList<>();
        for (RaftFiles.Snapshot snapshot : RaftFiles.snapshots(StorageDirectory.raftDirectory(storageDir))) {
            try {
                found.add(new Item.Snapshot(
                        snapshot.index(), snapshot.term(), SnapshotFile.read(snapshot.file()), snapshot.file()));
            } catch (NoSuchFileException purged) {
                // A running node keeps only the newest few.
            } catch (IOException e) {
                throw new MusterException(
                        ErrorCode.CORRUPT, snapshot.file() + " cannot be read (" + e + "); check the disk.", e);
            }
        }
        return found;
    }

    /** Stops the reading because the consumer wants no more entries. */
    private static final class Enough extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Enough() {
            super(null, null, false, false);
        }
    }

    /** The last entry on disk, or that of the newest snapshot if it is later; index -1 if there is none. */
    public static Last last(Path raftDirectory) throws IOException {
        Last last = new Last(0, -1);
        for (RaftFiles.Snapshot snapshot : RaftFiles.snapshots(raftDirectory)) {
            last = new Last(snapshot.term(), snapshot.index());
        }
        Last entry = lastEntry(raftDirectory);
        return entry.index() > last.index() ? entry : last;
    }

    /** True if the last segment ends with an entry that was only partly written. */
    public static boolean endsUnfinished(Path raftDirectory) throws IOException {
        try (OpenLog open = OpenLog.ofSegments(raftDirectory)) {
            if (open.segments().isEmpty()) {
                return false;
            }
            RaftFiles.Segment last = open.segments().getLast();
            LogSegmentReader.End end =
                    LogSegmentReader.read(open.channel(last.file()), last.file(), last.open(), entry -> {});
            return end.isUnfinished() && end.bytes() > 0;
        }
    }

    /** The last entry of the segments, whatever the snapshots hold; its index is -1 if there is none. */
    static Last lastEntry(Path raftDirectory) throws IOException {
        try (OpenLog open = OpenLog.ofSegments(raftDirectory)) {
            for (int i = open.segments().size() - 1; i >= 0; i--) {
                var entries = new LogEntryProto[1];
                RaftFiles.Segment segment = open.segments().get(i);
                LogSegmentReader.read(
                        open.channel(segment.file()), segment.file(), segment.open(), entry -> entries[0] = entry);
                LogEntryProto found = entries[0];
                if (found != null) {
                    return new Last(found.getTerm(), found.getIndex());
                }
            }
        }
        return new Last(0, -1);
    }

    private static long snapshot(Path raftDirectory, OpenLog open, long firstIndex, Consumer<Item> out)
            throws IOException {
        for (RaftFiles.Snapshot snapshot : open.snapshots()) {
            if (firstIndex == Long.MAX_VALUE || snapshot.index() >= firstIndex - 1) {
                out.accept(load(open, snapshot));
                return snapshot.index();
            }
        }
        if (firstIndex != Long.MAX_VALUE) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    "The log in " + raftDirectory + " starts at index " + firstIndex
                            + ", but no snapshot covers the entries before it: part of the log is lost. See "
                            + "docs/voter-refused.md.");
        }
        return -1;
    }

    /** Turns entries of one segment into items. */
    private static final class Sink implements Consumer<LogEntryProto> {
        private final Consumer<Item> out;
        private final long after;
        private final RaftFiles.Segment segment;
        private long next;

        Sink(Consumer<Item> out, long after, RaftFiles.Segment segment) {
            this.out = out;
            this.after = after;
            this.segment = segment;
            this.next = segment.firstIndex();
        }

        @Override
        public void accept(LogEntryProto entry) {
            if (entry.getIndex() != next) {
                throw LogSegmentReader.damaged(
                        segment.file(), 0, "contains entry " + entry.getIndex() + " where " + next + " was expected");
            }
            next++;
            if (entry.getIndex() > after) {
                out.accept(item(entry));
            }
        }

        private static Item item(LogEntryProto entry) {
            if (entry.hasStateMachineLogEntry()) {
                return new Item.Entry(entry.getIndex(), entry.getTerm(), ProtobufBridge.fromRatis(entry));
            }
            if (entry.hasConfigurationEntry()) {
                List<String> voters = entry.getConfigurationEntry().getPeersList().stream()
                        .map(RatisLogReader::describe)
                        .toList();
                return new Item.Configuration(entry.getIndex(), entry.getTerm(), voters);
            }
            return new Item.Metadata(
                    entry.getIndex(), entry.getTerm(), entry.getMetadataEntry().getCommitIndex());
        }
    }

    private static String describe(RaftPeerProto peer) {
        return peer.getId().toStringUtf8() + "@" + peer.getAddress();
    }
}
