package io.muster.quorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds Ratis's files below its storage directory: {@code <group>/current} holds log segments and votes, {@code
 * <group>/sm} holds snapshots. Read-only. Stateless.
 */
public final class RaftFiles {
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private RaftFiles() {}

    /** A log segment; {@code lastIndex} is {@link Long#MAX_VALUE} while Ratis appends to it. */
    public record Segment(Path file, long firstIndex, long lastIndex) {
        public boolean open() {
            return lastIndex == Long.MAX_VALUE;
        }
    }

    /** A snapshot of the state after {@code index}; its checksum file exists. */
    public record Snapshot(Path file, long term, long index) {}

    /** Log segments in order of index. */
    public static List<Segment> segments(Path raftDirectory) {
        List<Segment> found = new ArrayList<>();
        for (Path group : list(raftDirectory)) {
            for (Path file : list(group.resolve("current"))) {
                String name = String.valueOf(file.getFileName());
                Matcher closed = CLOSED.matcher(name);
                Matcher open = OPEN.matcher(name);
                if (closed.matches()) {
                    found.add(new Segment(file, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2))));
                } else if (open.matches()) {
                    found.add(new Segment(file, Long.parseLong(open.group(1)), Long.MAX_VALUE));
                }
            }
        }
        found.sort(Comparator.comparingLong(Segment::firstIndex));
        return found;
    }

    static String closedName(long firstIndex, long lastIndex) {
        return "log_" + firstIndex + "-" + lastIndex;
    }

    /** Snapshots of every group in order of index, oldest first. */
    public static List<Snapshot> snapshots(Path raftDirectory) {
        List<Snapshot> found = new ArrayList<>();
        for (Path group : list(raftDirectory)) {
            found.addAll(snapshotsIn(group.resolve("sm")));
        }
        found.sort(Comparator.comparingLong(Snapshot::index));
        return found;
    }

    /** Snapshots in one directory in order of index, oldest first. */
    public static List<Snapshot> snapshotsIn(Path directory) {
        List<Snapshot> found = new ArrayList<>();
        for (Path file : list(directory)) {
            Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
            if (name.matches() && Files.exists(file.resolveSibling(file.getFileName() + ".md5"))) {
                found.add(new Snapshot(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
            }
        }
        found.sort(Comparator.comparingLong(Snapshot::index));
        return found;
    }

    /** True if there is no entry and no snapshot. */
    public static boolean isBlank(Path raftDirectory) {
        return snapshots(raftDirectory).isEmpty()
                && segments(raftDirectory).stream().allMatch(segment -> LogSegmentReader.isEmpty(segment.file()));
    }

    /** True for the file that a failed write by Ratis leaves. */
    public static boolean isEmptied(Path file) throws IOException {
        return Files.exists(file) && Files.size(file) == 0;
    }

    /** True if entries before the first segment are in no snapshot. */
    public static boolean lacksStart(Path raftDirectory) {
        List<Segment> segments = segments(raftDirectory);
        long covered = snapshots(raftDirectory).stream()
                .mapToLong(Snapshot::index)
                .max()
                .orElse(-1);
        return !segments.isEmpty() && segments.get(0).firstIndex() > covered + 1;
    }

    static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
