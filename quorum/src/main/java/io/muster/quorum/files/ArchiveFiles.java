package io.muster.quorum.files;

import io.muster.metadata.storage.DurableFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names and finds the files of the {@link HistoryArchive}, in {@code <group>/history}. Stateless. */
final class ArchiveFiles {
    private static final String DIRECTORY = "history";
    private static final Pattern SEGMENT = Pattern.compile("entries_(\\d{1,18})-(\\d{1,18})");
    private static final Pattern SNAPSHOT = Pattern.compile("image_(\\d{1,18})_(\\d{1,18})");

    private ArchiveFiles() {}

    static Path of(RaftFiles.Segment segment) {
        return directory(segment.file()).resolve("entries_" + segment.firstIndex() + "-" + segment.lastIndex());
    }

    static Path of(RaftFiles.Snapshot snapshot) {
        return directory(snapshot.file()).resolve("image_" + snapshot.term() + "_" + snapshot.index());
    }

    /** The archive of the group that has this segment or snapshot. */
    static Path directory(Path file) {
        return DurableFiles.parentOf(file).resolveSibling(DIRECTORY);
    }

    static List<RaftFiles.Segment> segments(Path raftDirectory) {
        return find(raftDirectory, SEGMENT, RaftFiles.Segment::new);
    }

    static List<RaftFiles.Snapshot> snapshots(Path raftDirectory) {
        return find(raftDirectory, SNAPSHOT, RaftFiles.Snapshot::new);
    }

    private interface Factory<T> {
        T create(Path file, long first, long second);
    }

    private static <T> List<T> find(Path raftDirectory, Pattern pattern, Factory<T> factory) {
        List<T> found = new ArrayList<>();
        for (Path group : RaftFiles.list(raftDirectory)) {
            for (Path file : RaftFiles.list(group.resolve(DIRECTORY))) {
                Matcher name = pattern.matcher(String.valueOf(file.getFileName()));
                if (name.matches()) {
                    found.add(factory.create(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
                }
            }
        }
        return found;
    }
}
