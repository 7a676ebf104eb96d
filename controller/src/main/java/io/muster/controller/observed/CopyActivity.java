package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.Map;

/** When each broker last advanced a copy, and when a copy of each resource last completed. Not thread-safe. */
final class CopyActivity {
    private final Map<Integer, Long> advancedNs = new HashMap<>();
    private final Map<Long, Long> completedNs = new HashMap<>();

    void advanced(int broker, long nowNs) {
        advancedNs.put(broker, nowNs);
    }

    void completed(int broker, WatchedReplica replica, long nowNs) {
        advanced(broker, nowNs);
        if (replica.isTarget) {
            completedNs.put(replica.resourceId, nowNs);
        }
    }

    /** A replica that has not started may be queued, so the progress of its broker counts as its own. */
    long idleForNs(int broker, WatchedReplica replica, long nowNs) {
        Long lastNs = advancedNs.get(broker);
        long ownNs = replica.idleForNs(nowNs);
        return lastNs != null && replica.mayBeQueued() ? Math.min(ownNs, nowNs - lastNs) : ownNs;
    }

    /** True if the broker has advanced nothing since then, while another one has completed a copy of the resource. */
    boolean isOvertaken(int broker, long resourceId, long sinceNs) {
        return advancedNs.getOrDefault(broker, sinceNs) - sinceNs <= 0
                && completedNs.getOrDefault(resourceId, sinceNs) - sinceNs > 0;
    }

    void prune(MetadataImage image) {
        advancedNs.keySet().removeIf(id -> image.broker(id).isEmpty());
        completedNs.keySet().removeIf(id -> image.resource(id).isEmpty());
    }
}
