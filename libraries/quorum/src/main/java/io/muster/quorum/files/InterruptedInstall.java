package io.muster.quorum.files;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Ratis installs a leader's snapshot in three steps: it moves {@code sm} aside, moves the new one in, and drops the old log. Version 3.3.0
 * does not go on after a crash between them. Stateless.
 */
public final class InterruptedInstall {
    private InterruptedInstall() {}

    /** Takes the first step back; {@link SegmentRepair} does the last. Call it before Ratis opens the directory. May itself be interrupted. */
    public static void repair(Path raftDirectory) throws IOException {
        for (Path group : RaftFiles.list(raftDirectory)) {
            putSnapshotsBack(group);
            FileTree.delete(group.resolve("tmp")); // partly received snapshots, which Ratis never deletes
        }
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
}
