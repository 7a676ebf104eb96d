package io.muster.quorum;

import io.muster.config.QuorumKeys;
import io.muster.config.Settings;

/** The limits of a voter's history archive, by age and by size. */
public record HistoryRetention(long ms, long bytes) {
    public static HistoryRetention of(Settings settings) {
        return new HistoryRetention(
                settings.get(QuorumKeys.HISTORY_RETENTION_MS), settings.get(QuorumKeys.HISTORY_RETENTION_BYTES));
    }
}
