package io.muster.controller.loop;

/**
 * The cluster's clock while this controller is active: what the log shows, and what this controller measured since. It is a
 * monotonic clock with the image as its memory: no wall clock moves it, it never goes back, and it stands still while nobody is the
 * controller. Thread-safe.
 */
final class ClusterClock {
    private long clockMs;
    private long atNs;

    /** Goes on from {@code imageMs}, which the image shows. */
    ClusterClock(long imageMs, long nowNs) {
        clockMs = imageMs;
        atNs = nowNs;
    }

    /** The log shows {@code imageMs}, which may be later than what was measured here: another controller wrote it. */
    synchronized void follow(long imageMs, long nowNs) {
        if (imageMs > nowMs(nowNs)) {
            set(imageMs, nowNs);
        }
    }

    /** A new cluster: its clock begins at the wall time, so that what it shows can be read. */
    synchronized void beginIfNew(long wallMs, long nowNs) {
        if (clockMs == 0) {
            set(wallMs, nowNs);
        }
    }

    private void set(long ms, long nowNs) {
        clockMs = ms;
        atNs = nowNs;
    }

    synchronized long nowMs(long nowNs) {
        return clockMs + Math.max(0, nowNs - atNs) / 1_000_000;
    }
}
