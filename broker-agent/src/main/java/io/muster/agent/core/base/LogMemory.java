package io.muster.agent.core.base;

import java.util.OptionalLong;

/** Remembers a broker's metadata log across restarts. */
public interface LogMemory {
    /** Remembers nothing. */
    LogMemory NONE = new LogMemory() {};

    /** The only log that this process may join; empty for any. Constant, so any thread may ask. */
    default OptionalLong requiredLogId() {
        return OptionalLong.empty();
    }

    /** Called on the core's thread before a registration takes effect, and before the application gets its first durable replica. */
    default void joined(long logId, boolean hasDurableReplica) {}
}
