package io.muster.metadata.storage;

import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A directory that a node formatted itself and that never joined a cluster, so its cluster id may still change. Directories of releases
 * before 0.3.0 never qualify, because their brokers left no record of joining. Stateless.
 */
public final class UnusedDirectory {
    private UnusedDirectory() {}

    /** @param nodeId as configured; a directory that was assigned an id has joined the cluster that assigned it */
    public static boolean isUnused(Path dir, int nodeId) {
        Path raft = dir.resolve(StorageDirectory.RAFT);
        try {
            return StorageDirectory.isFormatted(dir)
                    && StorageDirectory.read(dir).nodeId() == nodeId
                    && MetaProperties.wasFormattedByNode(dir)
                    && Stream.of(
                                    JoinedLog.FILE,
                                    StorageDirectory.VOTER_PROPERTIES,
                                    StorageDirectory.BOOTSTRAPPED,
                                    Generations.FILE)
                            .allMatch(name -> Files.notExists(dir.resolve(name)))
                    && DirectoryFormat.names(raft).isEmpty();
        } catch (IOException | MusterException e) {
            return false; // opening or formatting the directory reports the damage
        }
    }

    /**
     * Gives an unused directory this cluster id. It keeps its directory id, which other voters may have recorded.
     *
     * @param byNode the new value of {@link StorageDirectory#wasFormattedByNode}
     * @return empty if the directory is not unused, and was left unchanged
     * @throws MusterException INVALID_ARGUMENT for an invalid id; FAILED_PRECONDITION if it is locked or cannot be written
     */
    public static Optional<StorageIdentity> reformat(Path dir, String clusterId, int nodeId, boolean byNode) {
        if (!isUnused(dir, nodeId)) {
            return Optional.empty();
        }
        try (StorageDirectory storage = StorageDirectory.open(dir, nodeId)) {
            if (!isUnused(dir, nodeId)) { // again, with the lock
                return Optional.empty();
            }
            StorageIdentity old = storage.identity();
            var identity = new StorageIdentity(
                    ClusterId.parse(clusterId).toString(), nodeId, old.directoryId(), old.createdMs());
            MetaProperties.write(storage.path(), identity, byNode);
            return Optional.of(identity);
        } catch (IOException e) {
            throw Unreadable.of(dir.resolve(MetaProperties.FILE), "written", e);
        }
    }
}
