package io.muster.it.lab;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a process that ends at one of the moments that decide what a crash leaves of them: a sync, a rename, a delete and the
 * like. Each moment has a name, such as {@code rename snapshot.#_#}. Not thread-safe.
 */
public final class CrashingDisk {
    private final Path library;
    private final Path files;
    private final Path events;
    private final Path synced;

    private CrashingDisk(Path library, Path files) {
        this.library = library;
        this.files = files;
        this.events = files.resolveSibling(files.getFileName() + ".events");
        this.synced = files.resolveSibling(files.getFileName() + ".synced");
    }

    /**
     * Prepares one; skips the test without Linux or gcc.
     *
     * @param work where files of its own may be made
     * @param files the directory that is concerned
     */
    public static CrashingDisk prepare(Path work, Path files) {
        return new CrashingDisk(Preload.build(work, "durability"), files);
    }

    /** The environment of a process that runs to its end. */
    public Map<String, String> watch() {
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "DURABILITY_PATH", files.toString(),
                "DURABILITY_TRACE", events.toString());
    }

    /** The environment of a process that is killed instead of doing {@code event} for the {@code nth} time, from 1. */
    public Map<String, String> crashAt(String event, int nth) {
        Map<String, String> environment = new HashMap<>(watch());
        environment.put("DURABILITY_KILL", event);
        environment.put("DURABILITY_NTH", Integer.toString(nth));
        return environment;
    }

    /** Like {@link #crashAt}, but the whole machine loses its power: see {@link #losePower}. */
    public Map<String, String> cutAt(String event, int nth) throws IOException {
        Files.createDirectories(synced);
        Map<String, String> environment = new HashMap<>(crashAt(event, nth));
        environment.put("DURABILITY_DISK", synced.toString());
        return environment;
    }

    /** How often each event came, in the order in which they came first. */
    public Map<String, Integer> events() throws IOException {
        return Files.readAllLines(events).stream()
                .collect(Collectors.toMap(event -> event, event -> 1, Integer::sum, LinkedHashMap::new));
    }

    /** After {@link #cutAt}: the files become what was synced of them, and keep their inode numbers. */
    public void losePower() throws IOException {
        List<String> lines = names();
        Set<Path> directories = lines.stream()
                .filter(line -> line.startsWith("0 "))
                .map(CrashingDisk::path)
                .collect(Collectors.toSet());
        try (Stream<Path> all = Files.walk(files)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                if (!directories.contains(path)) {
                    Files.delete(path);
                }
            }
        } catch (DirectoryNotEmptyException e) {
            throw new IllegalStateException("a directory was kept below one that was not", e);
        }
        for (String line : lines) {
            Path path = path(line);
            if (directories.contains(path)) {
                Files.createDirectories(path);
            } else {
                Path content = content(line);
                Files.createLink(path, synced.resolve(inode(line)));
                Files.write(path, Files.exists(content) ? Files.readAllBytes(content) : new byte[0]);
            }
        }
    }

    /** After {@link #cutAt}: no file whose name begins so was ever synced. */
    public void forget(String name) throws IOException {
        for (String line : names()) {
            if (path(line).getFileName().toString().startsWith(name)) {
                Files.deleteIfExists(content(line));
            }
        }
    }

    /** One for each file that the disk knows: its inode number, or 0 for a directory, and its path. */
    private List<String> names() throws IOException {
        Path names = synced.resolve("names");
        return Files.exists(names) ? Files.readAllLines(names) : List.of();
    }

    private static String inode(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    private Path content(String line) {
        return synced.resolve(inode(line) + ".synced");
    }

    private static Path path(String line) {
        return Path.of(line.substring(line.indexOf(' ') + 1));
    }
}
