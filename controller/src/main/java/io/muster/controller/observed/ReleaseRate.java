package io.muster.controller.observed;

import io.muster.rpc.v1.Released;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The releases that a broker has acknowledged in the current period, and in the one before. They are counted by resource id, because each
 * resource may have a workload of its own.
 *
 * @param sinceNs when the current period began
 */
public record ReleaseRate(long sinceNs, Map<Long, Integer> current, Map<Long, Integer> previous) {
    /** A few round trips of a hand-over. A partition waits about this long behind the other releases of a fast application. */
    private static final long PERIOD_NS = 50_000_000;

    static final ReleaseRate NONE = new ReleaseRate(0, Map.of(), Map.of());

    ReleaseRate plus(List<Released> releases, long nowNs) {
        if (releases.isEmpty()) {
            return this;
        }
        ReleaseRate now = current.isEmpty() ? new ReleaseRate(nowNs, Map.of(), Map.of()) : at(nowNs);
        Map<Long, Integer> counts = new HashMap<>(now.current);
        releases.forEach(release -> counts.merge(release.getResourceId(), 1, Integer::sum));
        return new ReleaseRate(now.sinceNs, Map.copyOf(counts), now.previous);
    }

    int recent(long resourceId, long nowNs) {
        ReleaseRate now = at(nowNs);
        return Math.max(now.current.getOrDefault(resourceId, 0), now.previous.getOrDefault(resourceId, 0));
    }

    private ReleaseRate at(long nowNs) {
        long ageNs = nowNs - sinceNs;
        return ageNs < PERIOD_NS ? this : new ReleaseRate(nowNs, Map.of(), ageNs < 2 * PERIOD_NS ? current : Map.of());
    }
}
