package io.muster.task;

/**
 * Detects a pause of this process from a check that runs late. After a pause, messages may be waiting in sockets, so an expired timeout says
 * nothing about the peer. A periodic check calls {@link #tick}; a check at a deadline calls {@link #excuses}.
 *
 * <p>Times are monotonic nanoseconds. One thread at a time may update it; any thread may read it.
 */
public final class PauseDetector {
    /** Well above the scheduling delays of a busy machine. */
    public static final long DEFAULT_THRESHOLD_NS = 200_000_000;

    private final long thresholdNs;
    private volatile boolean hasTicked;
    private volatile long lastTickNs;
    private boolean hasExcused;

    /** @param thresholdNs the longest gap between ticks, or delay after a deadline, that is not a pause */
    public PauseDetector(long thresholdNs) {
        this.thresholdNs = thresholdNs;
    }

    /** Records a periodic check. Returns true if it is the first one or follows a pause. */
    public boolean tick(long nowNs) {
        boolean wasPaused = isOverdue(nowNs);
        lastTickNs = nowNs;
        hasTicked = true;
        return wasPaused;
    }

    /** Whether a tick at this time would return true. */
    public boolean isOverdue(long nowNs) {
        return !hasTicked || nowNs - lastTickNs > thresholdNs;
    }

    /** Whether a check that was due at {@code dueNs} follows a pause. Never twice in a row, so a process that is always late still acts. */
    public boolean excuses(long dueNs, long nowNs) {
        hasExcused = !hasExcused && nowNs - dueNs > thresholdNs;
        return hasExcused;
    }
}
