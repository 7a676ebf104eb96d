package io.muster.controller.observed;

/**
 * The releases that a broker has acknowledged in the current period, and in the one before.
 *
 * @param sinceNs when the current period began
 */
public record ReleaseRate(long sinceNs, int current, int previous) {
    /** A few round trips of a hand-over. A partition waits about this long behind the other releases of a fast application. */
    private static final long PERIOD_NS = 50_000_000;

    ReleaseRate plus(int releases, long nowNs) {
        long ageNs = nowNs - sinceNs;
        return ageNs < PERIOD_NS
                ? new ReleaseRate(sinceNs, current + releases, previous)
                : new ReleaseRate(nowNs, releases, ageNs < 2 * PERIOD_NS ? current : 0);
    }

    int recent(long nowNs) {
        ReleaseRate now = plus(0, nowNs);
        return Math.max(now.current, now.previous);
    }
}
