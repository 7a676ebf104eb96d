package io.muster.controller.observed;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** For each resource, the longest time that some step has recently taken. Not thread-safe. */
final class LongestTimes {
    private static final long MEMORY_NS = 3_600_000_000_000L;

    private record Longest(long durationNs, long confirmedNs) {}

    private final Map<Long, Longest> byResource = new HashMap<>();

    /** A similar duration confirms the longest one, so only an outlier expires. */
    void add(long resourceId, long durationNs, long nowNs) {
        long longestNs = longestNs(resourceId, nowNs).orElse(0);
        if (durationNs >= longestNs / 2) {
            byResource.put(resourceId, new Longest(Math.max(longestNs, durationNs), nowNs));
        }
    }

    OptionalLong longestNs(long resourceId, long nowNs) {
        Longest longest = byResource.get(resourceId);
        return longest == null || nowNs - longest.confirmedNs() > MEMORY_NS
                ? OptionalLong.empty()
                : OptionalLong.of(longest.durationNs());
    }

    void prune(long nowNs) {
        byResource.keySet().removeIf(id -> longestNs(id, nowNs).isEmpty());
    }
}
