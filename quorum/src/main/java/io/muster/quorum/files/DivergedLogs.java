package io.muster.quorum.files;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file that marks a Raft log whose history differs from the quorum's. Raft does not store what is committed, so after a restart the leader
 * would silently overwrite the entries that differ. The file moves with the log ({@link ReplacedFiles}). Stateless.
 */
public final class DivergedLogs {
    private static final String FILE = "diverged";

    private DivergedLogs() {}

    /** @param proof for the operator who inspects the log */
    public static void mark(StorageDirectory storage, String proof) throws IOException {
        DurableFiles.write(storage.raftDirectory().resolve(FILE), (proof + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the present log has the mark. */
    public static boolean isMarked(StorageDirectory storage) {
        return Files.exists(storage.raftDirectory().resolve(FILE));
    }

    /** A recovery has made the history in this Raft directory that of the quorum. */
    public static void unmark(Path raftDirectory) throws IOException {
        Files.deleteIfExists(raftDirectory.resolve(FILE));
    }

    /** The Raft directories of the marked logs that were moved aside, or left behind in an earlier generation. */
    public static List<Path> kept(StorageDirectory storage) {
        Path present = storage.raftDirectory();
        Path replaced = storage.replacedDirectory().getFileName();
        return storage.generationDirectories().stream()
                .flatMap(home -> Stream.concat(Stream.of(home), RaftFiles.list(home.resolve(replaced)).stream()))
                .map(parent -> parent.resolve(present.getFileName()))
                .filter(raft -> !raft.equals(present) && Files.exists(raft.resolve(FILE)))
                .toList();
    }
}
