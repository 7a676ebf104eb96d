package io.muster.controller.rpc.feed;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.record.DownConverter;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.WatchRequest;

/**
 * The form in which a watcher receives the log.
 *
 * @param isBackup the watcher stores its image, so nothing is converted. It starts with a current snapshot, which an older release rejects by
 *     its header; from batches, that release would drop the unknown fields and save an incomplete backup.
 */
record WatchFormat(DownConverter converter, boolean isBackup) {

    /** @throws MusterException INVALID_ARGUMENT if the log cannot be converted to the requested level */
    static WatchFormat of(WatchRequest request) {
        int level = request.getMaxFormatLevel();
        if (request.getBackup()) {
            return new WatchFormat(DownConverter.NONE, true);
        }
        if (level < LogCodec.OLDEST_RUNNING_LEVEL) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "max_format_level is " + level + "; it must be " + LogCodec.OLDEST_RUNNING_LEVEL
                            + " or more. Upgrade this client to " + PeerVersion.PREVIOUS + " or later.");
        }
        return new WatchFormat(DownConverter.to(level).withoutCheckpoints(), false);
    }
}
