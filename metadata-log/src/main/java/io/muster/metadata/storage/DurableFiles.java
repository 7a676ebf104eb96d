package io.muster.metadata.storage;

import io.muster.net.DirectMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/**
 * Writes files so that they survive a power cut. A file is either complete or does not exist. The steps are: write a
 * temporary file, fsync it, rename it, and fsync the directory; without the last step, a power cut may undo the rename.
 * A failed fsync is never retried, because the kernel may have dropped the pages. Stateless.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Writes {@code bytes} as {@code file}, replacing it if it exists. */
    public static void write(Path file, byte[] bytes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel out = FileChannel.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            for (int at = 0; at < bytes.length; ) {
                at += out.write(ByteBuffer.wrap(bytes, at, Math.min(DirectMemory.IO_BYTES_MAX, bytes.length - at)));
            }
            out.force(true);
        }
        publish(temporary, file);
    }

    /** Replaces the content of an existing file in place. That needs no free block, and is atomic only within one sector. */
    public static void overwrite(Path file, byte[] bytes) throws IOException {
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
                out.write(rest);
            }
            out.truncate(bytes.length).force(false);
        }
    }

    /** Renames a file that is already on disk to its final name, and makes the rename durable. */
    public static void publish(Path temporary, Path file) throws IOException {
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        syncDirectory(parentOf(file));
    }

    /** The directory that holds {@code file}. */
    public static Path parentOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            throw new IllegalArgumentException(file + " is the root of a file system");
        }
        return parent;
    }

    /** Makes all creations, renames and deletions in {@code directory} durable. Does nothing on Windows, where Java cannot open a directory. */
    public static void syncDirectory(Path directory) throws IOException {
        if (System.getProperty("os.name", "").startsWith("Windows")) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Creates {@code directory} and its missing parents, and makes each durable. A new {@code directory} gives other users no access, because
     * the metadata may hold secrets. The parents get the default mode: the application may keep its own files there.
     */
    public static void createDirectories(Path directory) throws IOException {
        create(directory.toAbsolutePath(), FileModes.of(directory, "rwxrwx---"));
    }

    private static void create(Path absolute, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(absolute)) {
            return;
        }
        Path parent = absolute.getParent();
        if (parent != null) {
            create(parent);
        }
        Files.createDirectories(absolute, attributes);
        if (parent != null) {
            syncDirectory(parent);
        }
    }
}
