package io.muster.controller.observed;

import io.muster.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** How long recent copies took, and when each broker last advanced one. Not thread-safe. */
final class CopyTimes {
    private static final long MEMORY_NS = 3_600_000_000_000L;

    private record Copy(long durationNs, long endNs) {}

    private final Map<Long, Copy> longestByResource = new HashMap<>();
    private final Map<Integer, Long> advancedNs = new HashMap<>();

    void advanced(int broker, long nowNs) {
        advancedNs.put(broker, nowNs);
    }

    void completed(WatchedReplica copy, long nowNs) {
        longestByResource.merge(
                copy.resourceId,
                new Copy(nowNs - copy.startNs, nowNs),
                (old, next) -> next.durationNs() >= old.durationNs() ? next : old);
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

    OptionalLong longestNs(long resourceId) {
        Copy longest = longestByResource.get(resourceId);
        return longest == null ? OptionalLong.empty() : OptionalLong.of(longest.durationNs());
    }

    void prune(MetadataImage image, long nowNs) {
        longestByResource.values().removeIf(copy -> nowNs - copy.endNs() > MEMORY_NS);
        advancedNs.keySet().removeIf(id -> image.broker(id).isEmpty());
    }
}
