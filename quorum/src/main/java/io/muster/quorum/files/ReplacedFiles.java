package io.muster.quorum.files;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Moves the files of a voter that the quorum has replaced into {@code replaced/}, so that its directory can rejoin like a blank one. The
 * node's identity, its broker's files and its records of other voters stay. Stateless.
 */
public final class ReplacedFiles {
    /** Exists from the decision until the last file has moved. */
    private static final String IN_PROGRESS = "in-progress";

    private ReplacedFiles() {}

    /** Returns the directory that holds the files now. */
    public static Path moveAside(StorageDirectory storage) throws IOException {
        DurableFiles.createDirectories(storage.replacedDirectory().resolve(IN_PROGRESS));
        return move(storage);
    }

    /** Completes a move that a crash has interrupted. */
    public static void finishMove(StorageDirectory storage) throws IOException {
        if (Files.exists(storage.replacedDirectory().resolve(IN_PROGRESS))) {
            var unused = move(storage);
        }
    }

    /** The admission goes last, so that an earlier release refuses a directory that is half moved. */
    private static Path move(StorageDirectory storage) throws IOException {
        Path aside = storage.replacedDirectory().resolve(IN_PROGRESS);
        // The Raft directory itself stays, because its inode number tells this directory from a copy.
        Path raft = aside.resolve(storage.raftDirectory().getFileName());
        DurableFiles.createDirectories(raft);
        moveInto(raft, RaftFiles.list(storage.raftDirectory()));
        moveInto(aside, List.of(storage.committedMark(), storage.bootstrappedMark(), storage.voterProperties()));
        int number = 1;
        while (Files.exists(aside.resolveSibling(Integer.toString(number)))) {
            number++;
        }
        Path done = aside.resolveSibling(Integer.toString(number));
        DurableFiles.publish(aside, done);
        return done;
    }

    private static void moveInto(Path directory, List<Path> files) throws IOException {
        for (Path file : files) {
            if (Files.exists(file)) {
                DurableFiles.publish(file, directory.resolve(file.getFileName()));
                DurableFiles.syncDirectory(DurableFiles.parentOf(file));
            }
        }
    }
}
