package io.muster.metadata.storage;

import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Modes for new files. They are passed to the creation, so the umask still applies, a directory inherits the setgid bit, and a mount that
 * forbids {@code chmod} works. Stateless.
 */
public final class FileModes {
    private FileModes() {}

    /**
     * The attributes that create {@code path} with at most these permissions; none on a file system without POSIX permissions.
     *
     * @param permissions as in "rw-r-----"
     */
    public static FileAttribute<?>[] of(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
