package io.muster.it.soak;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The files of a running node: Muster's {@code log.dir}, and the data directory of the example. */
public record NodeFiles(Path logDir, Path dataDir) {
    /** The example's names: topic, resource id, partition, kind. */
    private static final String REPLICA_FILE = ".+\\.\\d+\\.\\d+\\.(log|created|log\\.corrupt)";

    /** The files of all replicas that do not belong to {@code topic}. */
    public List<Path> replicasExcept(String topic) throws IOException {
        try (Stream<Path> files = Files.list(dataDir)) {
            return files.filter(file ->
                            isReplica(file) && !file.getFileName().toString().startsWith(topic + "."))
                    .toList();
        }
    }

    /** The size of all files but the replicas. The history consists of hard links, so each file counts once. */
    public long bytes() throws IOException {
        // A walk can miss a segment that Ratis is renaming, which would lower the floor.
        return Math.max(walk(), walk());
    }

    private long walk() throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        var visitor = new SimpleFileVisitor<Path>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (!isReplica(file)) {
                    sizes.put(attributes.fileKey(), attributes.size());
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof NoSuchFileException) { // the node has just deleted or renamed it
                    return FileVisitResult.CONTINUE;
                }
                throw e;
            }
        };
        Files.walkFileTree(logDir, visitor);
        Files.walkFileTree(dataDir, visitor);
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static boolean isReplica(Path file) {
        return file.getFileName().toString().matches(REPLICA_FILE);
    }
}
