package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** How long recent copies took and paused, and when each broker last advanced one. Not thread-safe. */
final class CopyTimes {
    private final LongestTimes copies = new LongestTimes();
    private final LongestTimes pauses = new LongestTimes();
    private final Map<Integer, Long> advancedNs = new HashMap<>();

    void advanced(int broker, long nowNs) {
        advancedNs.put(broker, nowNs);
    }

    void completed(WatchedReplica copy, long nowNs) {
        if (copy.isStartKnown) {
            copies.add(copy.resourceId, nowNs - copy.startNs, nowNs);
        }
        resumed(copy, copy.pausedForNs(nowNs), nowNs);
    }

    void resumed(WatchedReplica copy, long pauseNs, long nowNs) {
        pauses.add(copy.resourceId, pauseNs, nowNs);
    }

    /** A replica that has not started may be queued, so the progress of its broker counts as its own. */
    long idleForNs(int broker, WatchedReplica replica, long nowNs) {
        Long lastNs = advancedNs.get(broker);
        long ownNs = replica.idleForNs(nowNs);
        return lastNs != null && replica.mayBeQueued() ? Math.min(ownNs, nowNs - lastNs) : ownNs;
    }

    boolean hasAdvancedSince(int broker, long sinceNs) {
        return advancedNs.getOrDefault(broker, sinceNs) - sinceNs > 0;
    }

    OptionalLong longestNs(long resourceId, long nowNs) {
        return copies.longestNs(resourceId, nowNs);
    }

    long longestPauseNs(long resourceId, long nowNs) {
        return pauses.longestNs(resourceId, nowNs).orElse(0);
    }

    void prune(MetadataImage image, long nowNs) {
        copies.prune(nowNs);
        pauses.prune(nowNs);
        advancedNs.keySet().removeIf(id -> image.broker(id).isEmpty());
    }
}
