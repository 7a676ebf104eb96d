package io.muster.node;

import io.muster.config.Voter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.UnusedDirectory;
import io.muster.node.config.NodeConfig;
import java.nio.file.Path;

/** The storage directory of a node whose config has a {@code cluster.name}. Stateless. */
final class NamedDirectory {
    private static final SafeLogger LOG = SafeLogger.of(NamedDirectory.class);

    private NamedDirectory() {}

    /**
     * Formats a blank directory. It gets a random directory id like any other, so the other voters recognize a voter that lost its disk. An
     * interrupted format of a blank directory is finished; an interrupted restore is left alone.
     *
     * @throws MusterException if the directory cannot be formatted, or belongs to another cluster
     */
    static void prepare(NodeConfig config) {
        Path dir = config.logDir();
        config.clusterId()
                .filter(id -> StorageDirectory.awaitsFormatByNode(dir))
                .ifPresent(id -> {
                    StorageDirectory.formatByNode(dir, id, config.nodeId());
                    LOG.info(
                            "Formatted the blank directory {}{}",
                            dir.toAbsolutePath(),
                            Voter.foundsAlone(config.settings())
                                            && config.otherServers().isEmpty()
                                    ? ". As the only voter, this node starts a new, empty cluster. If the directory was in use"
                                            + " before, stop the node and restore the directory or a backup."
                                    : "");
                });
        config.clusterId()
                .filter(id -> !id.equals(StorageDirectory.read(dir).clusterId()))
                .ifPresent(id -> rename(config, id));
    }

    private static void rename(NodeConfig config, String clusterId) {
        if (UnusedDirectory.reformat(config.logDir(), clusterId, config.nodeId(), true)
                .isEmpty()) {
            throw otherCluster(config);
        }
        LOG.info(
                "Directory {} never joined a cluster, so it takes the new cluster.name '{}'",
                config.logDir().toAbsolutePath(),
                config.clusterName().orElseThrow());
    }

    /** @throws MusterException FAILED_PRECONDITION if {@link #prepare} would refuse the formatted directory */
    static void check(NodeConfig config) {
        String found = StorageDirectory.read(config.logDir()).clusterId();
        if (!config.clusterId().orElse(found).equals(found)
                && !UnusedDirectory.isUnused(config.logDir(), config.nodeId())) {
            throw otherCluster(config);
        }
    }

    private static MusterException otherCluster(NodeConfig config) {
        String found = StorageDirectory.read(config.logDir()).clusterId();
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Directory " + config.logDir().toAbsolutePath() + " belongs to cluster " + found
                        + ", but cluster.name '" + config.clusterName().orElseThrow() + "' stands for "
                        + config.clusterId().orElseThrow()
                        + ". A cluster cannot be renamed. Correct cluster.name or log.dir; to keep this directory, set "
                        + "cluster.name to its former value or to " + found + ".");
    }
}
