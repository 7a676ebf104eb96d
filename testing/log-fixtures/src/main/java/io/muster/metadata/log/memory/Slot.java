package io.muster.metadata.log.memory;

import io.muster.log.v1.LogEntry;

/**
 * An entry at its position in the log.
 *
 * @param term the Raft term in which it was appended; may differ from the term for which it was written
 * @param entry what was appended
 */
public record Slot(long term, LogEntry entry) {}
