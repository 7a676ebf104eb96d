package io.muster.node;

import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.base.LogMemory;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.JoinedLog;
import io.muster.metadata.storage.StorageDirectory;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * Keeps a broker's log id in {@code log.dir}, and decides whether it may join another log. Only a broker without state may, and only at
 * the addresses of the old log: that cluster was re-created. Not thread-safe.
 */
final class StoredLogMemory implements LogMemory {
    private static final SafeLogger LOG = SafeLogger.of(StoredLogMemory.class);
    private static final JoinedLog UNKNOWN = new JoinedLog(0, List.of(), false);

    private final StorageDirectory storage;
    private final List<String> servers;
    private final OptionalLong requiredLogId;
    private JoinedLog stored;

    /** @param servers the configured servers, "host:port" */
    StoredLogMemory(StorageDirectory storage, List<String> servers, LocalData data) {
        this.storage = storage;
        this.servers = servers;
        this.stored = JoinedLog.read(storage).orElse(UNKNOWN);
        // A data directory has its own log id, which goes away with the data.
        boolean mayHaveData = stored.heldDurableReplica() && data.id().isEmpty();
        boolean storesLog = Files.exists(storage.bootstrappedMark());
        boolean isBound = mayHaveData || storesLog || Collections.disjoint(servers, stored.servers());
        this.requiredLogId = isBound && stored.logId() != 0 ? OptionalLong.of(stored.logId()) : OptionalLong.empty();
    }

    @Override
    public OptionalLong requiredLogId() {
        return requiredLogId;
    }

    @Override
    public void joined(long logId, boolean hasDurableReplica) {
        boolean isOtherLog = logId != 0 && stored.logId() != 0 && logId != stored.logId();
        if (isOtherLog) {
            LOG.warn(
                    "Broker {} has joined metadata log {} in place of log {}: the voters at {} were formatted again. Epochs start over."
                            + " If that was a mistake, restore the voters from a backup.",
                    storage.identity().nodeId(),
                    logId,
                    stored.logId(),
                    String.join(",", servers));
        }
        JoinedLog current = new JoinedLog(
                logId == 0 ? stored.logId() : logId,
                servers,
                hasDurableReplica || (stored.heldDurableReplica() && !isOtherLog));
        if (!current.equals(stored)) {
            store(current);
        }
    }

    /** A full disk must not stop a broker that is in the right cluster. */
    private void store(JoinedLog current) {
        try {
            current.write(storage);
            stored = current;
        } catch (MusterException e) {
            LOG.warn("Could not store the log id, will retry at the next registration: {}", e.getMessage());
        }
    }
}
