package io.muster.agent.core.base;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.OptionalLong;

/** Ties a broker and its data to the metadata log that it joins. Another log would drop or overwrite the data. Not thread-safe. */
public final class LogBinding {
    private final LocalData data;
    private final LogMemory memory;
    private OptionalLong logId;
    /** Empty before the first registration. */
    private OptionalLong registeredLogId = OptionalLong.empty();

    private boolean hasDurableReplica;

    public LogBinding(LocalData data, LogMemory memory) {
        this.memory = memory;
        this.data = data;
        this.logId = data.logId();
    }

    /**
     * Called before a registration takes effect. A controller normally rejects a broker of another log, but not every release does.
     *
     * @throws MusterException if the broker or its data belongs to another log, or the id cannot be stored
     */
    public void join(long controllersLogId) {
        if (logId.isEmpty()) {
            checkRemembered(controllersLogId);
            data.storeLogId().accept(controllersLogId);
            logId = OptionalLong.of(controllersLogId);
        } else if (logId.getAsLong() != controllersLogId && !data.id().isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The data of this broker belongs to metadata log " + logId.getAsLong()
                            + ", and the controller has log " + controllersLogId
                            + ". Restore the voters from a backup, or move the data directory aside to join the new cluster.");
        }
        registeredLogId = OptionalLong.of(controllersLogId);
        memory.joined(controllersLogId, hasDurableReplica);
    }

    /** Called before the application hears of a durable replica. The image may show one before the registration completes. */
    public void durableReplicaAssigned() {
        if (!hasDurableReplica) {
            hasDurableReplica = true;
            registeredLogId.ifPresent(id -> memory.joined(id, true));
        }
    }

    private void checkRemembered(long controllersLogId) {
        long required = memory.requiredLogId().orElse(controllersLogId);
        if (controllersLogId != 0 && controllersLogId != required) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "This broker belongs to metadata log " + required + ", and the controller has log "
                            + controllersLogId
                            + ". Check the addresses of the voters, or restore the voters from a backup (docs/networking.md).");
        }
    }
}
