package io.muster.it.crash;

import static java.util.Objects.requireNonNull;

import io.muster.it.lab.JournalledDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Replays recorded file operations in memory, and tells what a crash after the latest one leaves. Not thread-safe. */
final class ReplayedDisk {
    private static final int PAGE_BYTES = 4_096;

    /** In each of them, all changes of names have reached the disk. {@link CrashPointsIT} covers those that have not. */
    enum Crash {
        /** Everything that was written is there. */
        KILL,
        /** Each file is as it was last synced. */
        POWER_CUT,
        /** Each file lacks its last write, unless that was synced. */
        LAST_WRITES_LOST,
        /** The latest write ends at its first page boundary. */
        TORN_WRITE
    }

    /** Directories and files by relative path. */
    record Image(Set<Path> directories, Map<Path, ByteBuffer> files) {
        Image below(Path top) {
            return new Image(
                    directories.stream().filter(path -> path.startsWith(top)).collect(Collectors.toSet()),
                    files.entrySet().stream()
                            .filter(file -> file.getKey().startsWith(top))
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        }

        /** Leaves out the record of the inode numbers, which would mark the directory as a copy. */
        void writeTo(Path root) throws IOException {
            Files.createDirectories(root);
            for (Path directory : directories) {
                Files.createDirectories(root.resolve(directory));
            }
            for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
                if (!file.getKey().endsWith("place")) {
                    Files.write(root.resolve(file.getKey()), file.getValue().array());
                }
            }
        }
    }

    /** The arrays are never changed, so images can share them. */
    private static final class Inode {
        private byte[] written = {};
        private byte[] beforeLastWrite = {};
        private byte[] synced = {};

        void truncate(int size) {
            written = Arrays.copyOf(written, size);
            beforeLastWrite = Arrays.copyOf(beforeLastWrite, Math.min(size, beforeLastWrite.length));
            synced = Arrays.copyOf(synced, Math.min(size, synced.length));
        }
    }

    private final Set<Path> directories = new TreeSet<>();
    private final Map<Path, Inode> files = new TreeMap<>();

    void apply(Operation operation) {
        Path path = operation.path();
        Inode inode = files.getOrDefault(path, new Inode()); // a directory, or a deleted file that is still open
        switch (operation.name()) {
            case "mkdir" -> directories.add(path);
            case "create" -> files.put(path, inode);
            case "overwrite" -> {
                files.put(path, inode);
                inode.truncate(0);
            }
            case "truncate" -> inode.truncate(operation.number());
            case "write" -> {
                inode.beforeLastWrite = inode.written;
                inode.written = overlay(inode.written, operation, operation.data().length);
            }
            case "sync" -> {
                inode.synced = inode.written;
                inode.beforeLastWrite = inode.written;
            }
            case "link" -> files.put(Path.of(operation.second()), inode);
            case "rename" -> rename(path, Path.of(operation.second()));
            case "delete" -> {
                directories.remove(path);
                files.remove(path);
            }
            default -> throw new IllegalArgumentException(operation.name());
        }
    }

    private void rename(Path from, Path to) {
        for (Path directory : List.copyOf(directories)) {
            if (directory.startsWith(from)) {
                directories.remove(directory);
                directories.add(to.resolve(from.relativize(directory)));
            }
        }
        for (Path file : List.copyOf(files.keySet())) {
            if (file.startsWith(from)) {
                files.put(to.resolve(from.relativize(file)), requireNonNull(files.remove(file)));
            }
        }
    }

    private static byte[] overlay(byte[] content, Operation write, int length) {
        byte[] result = Arrays.copyOf(content, Math.max(content.length, write.number() + length));
        System.arraycopy(write.data(), 0, result, write.number(), length);
        return result;
    }

    /** Empty for a torn write, unless {@code latest} is a write that crosses a page boundary. */
    Optional<Image> after(Operation latest, Crash crash) {
        Map<Path, ByteBuffer> contents = new HashMap<>();
        files.forEach((path, inode) -> contents.put(
                path,
                ByteBuffer.wrap(
                        switch (crash) {
                            case KILL, TORN_WRITE -> inode.written;
                            case POWER_CUT -> inode.synced;
                            case LAST_WRITES_LOST -> inode.beforeLastWrite;
                        })));
        if (crash == Crash.TORN_WRITE) {
            Inode torn = files.get(latest.path());
            int length = PAGE_BYTES - latest.number() % PAGE_BYTES;
            if (torn == null || length >= latest.data().length) {
                return Optional.empty();
            }
            contents.put(latest.path(), ByteBuffer.wrap(overlay(torn.beforeLastWrite, latest, length)));
        }
        return Optional.of(new Image(Set.copyOf(directories), contents));
    }
}
