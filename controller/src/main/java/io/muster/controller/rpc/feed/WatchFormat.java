package io.muster.controller.rpc.feed;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.record.DownConverter;
import io.muster.rpc.v1.WatchRequest;

/**
 * The form in which a watcher receives the log.
 *
 * @param isBackup the watcher stores its image, so nothing is converted. It starts with a current snapshot, which an older release rejects by
 *     its header; from batches, that release would drop the unknown fields and save an incomplete backup.
 */
record WatchFormat(DownConverter converter, boolean isBackup) {
    // Releases 67b1080a and c770419e set neither max_format_level nor backup. Only these fixed names identify them.
    private static final String LEVEL_2_CLIENT = "a client for routes";
    private static final String UNANNOUNCED_BACKUP = "a backup";

    /** The level of c770419e. It does not rise with new levels. */
    private static final int UNANNOUNCED_LEVEL = 5;

    /** @throws MusterException INVALID_ARGUMENT if the log cannot be converted to the requested level */
    static WatchFormat of(WatchRequest request) {
        int level = request.getMaxFormatLevel();
        if (request.getBackup() || (level == 0 && request.getWatcher().equals(UNANNOUNCED_BACKUP))) {
            return new WatchFormat(DownConverter.NONE, true);
        }
        if (level == 0) {
            level = request.getWatcher().equals(LEVEL_2_CLIENT) ? 2 : UNANNOUNCED_LEVEL;
        }
        if (level < DownConverter.OLDEST_LEVEL) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "max_format_level is " + level + "; it must be " + DownConverter.OLDEST_LEVEL + " or more.");
        }
        return new WatchFormat(DownConverter.to(level).withoutCheckpoints(), false);
    }
}
