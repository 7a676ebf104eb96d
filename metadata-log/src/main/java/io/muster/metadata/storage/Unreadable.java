package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a storage directory, or a file in it, cannot be accessed, with a separate message for each reason. None
 * of them says that the directory is not formatted, because that is unknown. Stateless.
 */
final class Unreadable {
    private Unreadable() {}

    /** @param what "read" or "written" */
    static MusterException of(Path path, String what, IOException e) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, sentence(path, what, e), e);
    }

    private static String sentence(Path path, String what, IOException e) {
        if (e instanceof AccessDeniedException) {
            return path + " cannot be " + what + " by user " + System.getProperty("user.name") + ": permission denied"
                    + where(path) + ". Run the command as the owner of the directory, or give this user access. It "
                    + "must be the same user that runs the node.";
        }
        String reason = reason(e);
        if (e instanceof NotDirectoryException || reason.contains("Not a directory")) {
            return path + " cannot be " + what + ": " + Objects.requireNonNullElse(firstNoDirectory(path), path)
                    + " is not a directory. Correct log.dir in the configuration.";
        }
        if (reason.contains("symbolic links")) {
            return path + " cannot be " + what
                    + ": a symbolic link points to itself. Correct the link, or log.dir in the configuration.";
        }
        if (reason.contains("Read-only file system")) {
            return path + " cannot be " + what + ": its file system is mounted read-only. Check the disk, then mount "
                    + "it writable.";
        }
        if (reason.contains("No space left")) {
            return path + " cannot be " + what + ": its disk is full. Free space on it, then try again.";
        }
        return path + " cannot be " + what + " (" + reason + "). Check the disk and its mount; do not format it.";
    }

    private static String reason(IOException e) {
        if (e instanceof FileSystemException known && known.getReason() != null) {
            return known.getReason();
        }
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    /** The parent directory to which access is denied, if that is the cause. */
    private static String where(Path path) {
        Path way = path.toAbsolutePath().getRoot();
        for (Path name : path.toAbsolutePath()) {
            way = way == null ? name : way.resolve(name);
            if (Files.isDirectory(way) && !Files.isExecutable(way)) {
                return " (no access to " + way + ")";
            }
        }
        return "";
    }

    /** The first part of {@code path} that exists and is not a directory; null if there is none. */
    static @Nullable Path firstNoDirectory(Path path) {
        Path way = path.toAbsolutePath().getRoot();
        for (Path name : path.toAbsolutePath()) {
            way = way == null ? name : way.resolve(name);
            if (Files.exists(way) && !Files.isDirectory(way)) {
                return way;
            }
        }
        return null;
    }

    /** The broken symbolic link in {@code path}; null if there is none. */
    static @Nullable Path brokenLink(Path path) {
        Path way = path.toAbsolutePath().getRoot();
        for (Path name : path.toAbsolutePath()) {
            way = way == null ? name : way.resolve(name);
            if (Files.isSymbolicLink(way) && !Files.exists(way)) {
                return way;
            }
            if (!Files.exists(way, LinkOption.NOFOLLOW_LINKS)) {
                return null;
            }
        }
        return null;
    }
}
