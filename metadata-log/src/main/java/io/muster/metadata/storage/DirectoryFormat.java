package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.NodeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Formats a storage directory. If the process is killed at any moment, the directory is either unchanged, or marked as
 * half formatted so that it can simply be formatted again, or completely formatted. For this, the identity is written
 * last and deleted first. Stateless.
 */
final class DirectoryFormat {
    /** A file that exists while a directory is being formatted. All other files in the directory are then obsolete. */
    static final String UNDERWAY = "format.underway";

    private static final String TEMPORARY = ".tmp";
    private static final String LOST_AND_FOUND = "lost+found";

    /** Fills nothing in. */
    static final Consumer<StorageDirectory> BLANK = storage -> {};

    private static final byte[] FILLED = {'+'};

    private DirectoryFormat() {}

    /** Called after each step; a test may stop there to simulate a kill. */
    interface Progress {
        Progress IGNORED = step -> {};

        void done(String step) throws IOException;
    }

    /**
     * True if {@code path} holds an identity.
     *
     * @throws MusterException FAILED_PRECONDITION with the reason, if that cannot be determined
     */
    static boolean isFormatted(Path path) {
        try {
            Files.readAttributes(path.resolve(MetaProperties.FILE), BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            if (Unreadable.firstNoDirectory(path) != null) { // JDK 25 reports ENOTDIR as a missing file
                throw Unreadable.of(path, "read", new NotDirectoryException(path.toString()));
            }
            Path link = Unreadable.brokenLink(path);
            if (link != null) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        path + " cannot be read: the symbolic link " + link + " points to " + target(link)
                                + ", which does not exist. If the target is on a separate disk, the disk is lost or not mounted; then do not"
                                + " format the directory.");
            }
            return false;
        } catch (IOException e) {
            throw Unreadable.of(path, "read", e);
        }
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException e) {
            return "a path";
        }
    }

    /** True if a format of {@code path} was interrupted, so that it can simply be repeated. */
    static boolean isHalfMade(Path path) {
        if (isFormatted(path) || !Files.isDirectory(path)) {
            return false;
        }
        if (Files.exists(path.resolve(UNDERWAY))) {
            return true;
        }
        // the remains of a format by a version that did not write this mark
        try {
            return foreign(path).isEmpty() && names(path).stream().anyMatch(name -> !isOfNoAccount(name));
        } catch (IOException e) {
            throw Unreadable.of(path, "read", e);
        }
    }

    /** True if the interrupted format had nothing to delete and nothing to restore, so that finishing it loses nothing. */
    static boolean isHalfMadeAndBlank(Path path) {
        try {
            return foreign(path).equals(List.of(UNDERWAY))
                    && Files.size(path.resolve(UNDERWAY)) == 0
                    && Files.notExists(path.resolve(UNDERWAY + TEMPORARY));
        } catch (IOException e) {
            throw Unreadable.of(path, "read", e);
        }
    }

    /** Only a restore uses a temporary file, so that its mark is recognized even if the disk had no space for the content. */
    private static void mark(Path path, Consumer<StorageDirectory> content) throws IOException {
        if (content == BLANK) {
            try (FileChannel mark = FileChannel.open(
                    path.resolve(UNDERWAY),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                mark.force(true);
            }
            DurableFiles.syncDirectory(path);
        } else {
            DurableFiles.write(path.resolve(UNDERWAY), FILLED);
        }
    }

    /** @param content fills the blank directory before it counts as formatted */
    static StorageIdentity format(
            Path path, StorageIdentity identity, boolean force, Progress progress, Consumer<StorageDirectory> content) {
        return format(path, identity, force, progress, content, false);
    }

    /** Formats a blank directory and records that no operator asked for it. */
    static StorageIdentity formatByNode(Path path, StorageIdentity identity) {
        return format(path, identity, false, Progress.IGNORED, BLANK, true);
    }

    private static StorageIdentity format(
            Path path,
            StorageIdentity identity,
            boolean force,
            Progress progress,
            Consumer<StorageDirectory> content,
            boolean byNode) {
        boolean halfMade = isHalfMade(path);
        try {
            if (!force) {
                refuseHalfFilled(path, content);
                refuseFormatted(path);
                if (!halfMade) {
                    refuseForeignFiles(path);
                }
            }
            DurableFiles.createDirectories(path);
            progress.done("directory");
            FileChannel channel = StorageDirectory.openLock(path);
            try (channel;
                    FileLock held = StorageDirectory.tryLock(channel, path)) {
                if (!force) {
                    refuseFormatted(path); // another process may have formatted it in the meantime
                }
                progress.done("lock");
                mark(path, content);
                progress.done("mark");
                if (held.isValid() && (force || halfMade)) {
                    deleteOwnFiles(path, progress);
                }
                Path raft = path.resolve(StorageDirectory.RAFT);
                DurableFiles.createDirectories(raft);
                progress.done("raft");
                DirectoryAttributes.makeNamesDurable(raft);
                content.accept(new StorageDirectory(path, identity, channel, held));
                MetaProperties.write(path, identity, byNode);
                progress.done("identity");
                Files.delete(path.resolve(UNDERWAY));
                DurableFiles.syncDirectory(path);
                return identity;
            }
        } catch (IOException e) {
            throw Unreadable.of(path, "written", e);
        }
    }

    /** What a restore has begun a format must not end: the node would begin an empty cluster. */
    private static void refuseHalfFilled(Path path, Consumer<StorageDirectory> content) throws IOException {
        Path mark = path.resolve(UNDERWAY);
        if (content == BLANK && Files.exists(mark) && Files.size(mark) > 0) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Directory " + path
                            + " is only partly restored, because 'muster storage restore' was interrupted. Run that command again, or "
                            + "use --force for an empty directory.");
        }
    }

    private static void refuseFormatted(Path path) {
        if (isFormatted(path)) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "Directory " + path + " is already formatted (" + describe(path)
                            + ") and was left unchanged. To delete its contents and format it again, use --force.");
        }
    }

    private static String describe(Path path) {
        try {
            StorageIdentity found = MetaProperties.read(path.resolve(MetaProperties.FILE));
            return "node " + NodeId.text(found.nodeId()) + " of cluster " + found.clusterId();
        } catch (MusterException e) {
            return "its meta.properties cannot be trusted";
        }
    }

    private static void refuseForeignFiles(Path path) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        List<String> names = foreign(path);
        if (!names.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Directory " + path + " is not empty (it contains " + names.get(0)
                            + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "")
                            + ") and was left unchanged; " + whatToDo(names));
        }
    }

    private static String whatToDo(List<String> names) {
        return StorageDirectory.OWN_NAMES.containsAll(names)
                ? "it belongs to Muster, but its meta.properties is missing. Restore that file from a backup, or use "
                        + "--force to delete the contents."
                : "use an empty directory for Muster.";
    }

    /** The contents of the directory, except the remains of an interrupted format. */
    private static List<String> foreign(Path path) throws IOException {
        Path raft = path.resolve(StorageDirectory.RAFT);
        boolean blank = Files.isDirectory(raft) && names(raft).isEmpty();
        return names(path).stream()
                .filter(name -> !isOfNoAccount(name) && !isTemporary(name))
                .filter(name -> !(blank && name.equals(StorageDirectory.RAFT)))
                .toList();
    }

    private static boolean isOfNoAccount(String name) {
        return name.equals(LOST_AND_FOUND) || name.equals(StorageDirectory.LOCK);
    }

    private static boolean isTemporary(String name) {
        return name.endsWith(TEMPORARY)
                && StorageDirectory.OWN_NAMES.contains(name.substring(0, name.length() - TEMPORARY.length()));
    }

    static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Deletes the identity first. From then on, the directory counts as half formatted, and no node can start with it.
     */
    private static void deleteOwnFiles(Path path, Progress progress) throws IOException {
        FileTree.delete(path.resolve(MetaProperties.FILE));
        DurableFiles.syncDirectory(path);
        progress.done("identity deleted");
        Set<String> kept = Set.of(StorageDirectory.LOCK, UNDERWAY, MetaProperties.FILE);
        for (String name : names(path)) {
            boolean own = StorageDirectory.OWN_NAMES.contains(name) || isTemporary(name);
            if (own && !kept.contains(name)) {
                FileTree.delete(path.resolve(name));
                progress.done(name + " deleted");
            }
        }
        DurableFiles.syncDirectory(path);
    }
}
