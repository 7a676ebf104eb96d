package io.muster.agent.core.report;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;

/** This broker's last times without a lease renewal, for an hour. Not thread-safe. */
final class RenewalGaps {
    private static final long KEPT_NS = Duration.ofHours(1).toNanos();
    private static final int KEPT_MAX = 100;

    private record Gap(long lengthMs, long endedNs) {}

    private final Deque<Gap> gaps = new ArrayDeque<>();

    void add(long lengthMs, long nowNs) {
        gaps.addLast(new Gap(lengthMs, nowNs));
        if (gaps.size() > KEPT_MAX) {
            gaps.removeFirst();
        }
    }

    long longestMsSince(long startNs) {
        return gaps.stream()
                .filter(gap -> gap.endedNs() - startNs >= 0)
                .mapToLong(Gap::lengthMs)
                .max()
                .orElse(0);
    }

    /** The length that two gaps have reached; 0 if there are fewer. */
    long recurringMs(long nowNs) {
        gaps.removeIf(gap -> nowNs - gap.endedNs() > KEPT_NS);
        return gaps.stream()
                .map(Gap::lengthMs)
                .sorted(Comparator.reverseOrder())
                .skip(1)
                .findFirst()
                .orElse(0L);
    }
}
