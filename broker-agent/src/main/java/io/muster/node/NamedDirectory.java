package io.muster.node;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfig;
import java.nio.file.Path;

/** The storage directory of a node whose config has a {@code cluster.name}. Stateless. */
final class NamedDirectory {
    private static final SafeLogger LOG = SafeLogger.of(NamedDirectory.class);

    private NamedDirectory() {}

    /**
     * Formats a blank directory. It gets a random directory id like any other, so the other voters recognize a voter that lost its disk. A
     * partly formatted one is left alone, because it may be an interrupted restore.
     *
     * @throws MusterException if the directory cannot be formatted, or belongs to another cluster
     */
    static void prepare(NodeConfig config) {
        Path dir = config.logDir();
        config.clusterId()
                .filter(id -> !StorageDirectory.isFormatted(dir) && !StorageDirectory.isHalfFormatted(dir))
                .ifPresent(id -> {
                    StorageDirectory.formatByNode(dir, id, config.nodeId());
                    LOG.info(
                            "Formatted the blank directory {}{}",
                            dir.toAbsolutePath(),
                            startsAlone(config)
                                    ? ". As the only voter, this node starts a new, empty cluster. If the directory was in use"
                                            + " before, stop the node and restore the directory or a backup."
                                    : "");
                });
        check(config);
    }

    /** Whether this node would format a blank directory and elect itself, with no other voter to ask. */
    static boolean startsAlone(NodeConfig config) {
        return config.clusterId().isPresent()
                && config.isController()
                && config.voters().size() == 1
                && config.otherServers().isEmpty();
    }

    /** @throws MusterException FAILED_PRECONDITION if the directory is not formatted for the named cluster */
    static void check(NodeConfig config) {
        config.clusterId().ifPresent(named -> {
            String found = StorageDirectory.read(config.logDir()).clusterId();
            if (!found.equals(named)) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Directory " + config.logDir().toAbsolutePath() + " belongs to cluster " + found
                                + ", but cluster.name stands for " + named
                                + ". A cluster cannot be renamed. Correct cluster.name or log.dir; to keep this directory, set "
                                + "cluster.name to its former value or to " + found + ".");
            }
        });
    }
}
