package io.muster.quorum.files;

import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Ratis installs a leader's snapshot in three steps: it moves {@code sm} aside, moves the new one in, and drops the old log. Version 3.3
 * does not go on after a crash between them. If the first step fails, it deletes the old snapshots instead. Stateless.
 */
public final class InterruptedInstall {
    private InterruptedInstall() {}

    /**
     * Makes {@code sm} hold a snapshot that covers the start of the log; {@link SegmentRepair} does the last step. May itself be interrupted.
     *
     * @param hadEntries true if an entry was committed here, so that a blank log has lost its snapshot
     */
    public static void repair(Path raftDirectory, boolean hadEntries) throws IOException {
        for (Path group : RaftFiles.list(raftDirectory)) {
            putSnapshotsBack(group);
            if (RaftFiles.lacksStart(raftDirectory) || (hadEntries && RaftFiles.isBlank(raftDirectory))) {
                installReceived(group);
            }
            FileTree.delete(group.resolve("tmp")); // Ratis never deletes the snapshots that it has not installed
        }
    }

    /** Ratis deletes the old snapshots only after the new one and its configuration are on the disk. */
    private static void installReceived(Path group) throws IOException {
        Optional<RaftFiles.Snapshot> received = RaftFiles.list(group.resolve("tmp")).stream()
                .flatMap(request -> RaftFiles.snapshotsIn(request).stream())
                .max(Comparator.comparingLong(RaftFiles.Snapshot::index));
        if (received.isPresent()) {
            var unused = SnapshotFile.read(received.get().file());
            FileTree.delete(group.resolve("sm"));
            DurableFiles.publish(DurableFiles.parentOf(received.get().file()), group.resolve("sm"));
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
