package io.muster.agent.core;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.OptionalLong;

/** Ties the application's data to the first metadata log that it joins. Another log would drop or overwrite it. Not thread-safe. */
final class LogBinding {
    private final LocalData data;
    private OptionalLong logId;

    LogBinding(LocalData data) {
        this.data = data;
        this.logId = data.logId();
    }

    /**
     * Called before a registration takes effect. A controller normally rejects a broker of another log, but not every release does.
     *
     * @throws MusterException if the data belongs to another log, or the id cannot be stored
     */
    void join(long controllersLogId) {
        if (logId.isEmpty()) {
            data.storeLogId().accept(controllersLogId);
            logId = OptionalLong.of(controllersLogId);
        } else if (logId.getAsLong() != controllersLogId && !data.id().isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The data of this broker belongs to metadata log " + logId.getAsLong()
                            + ", and the controller has log " + controllersLogId
                            + ". Restore the voters from a backup, or empty the data directory to join the new cluster.");
        }
    }
}
