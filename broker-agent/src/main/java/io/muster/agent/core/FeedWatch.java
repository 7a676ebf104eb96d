package io.muster.agent.core;

/** Notices when the feed stops although the controller has committed more. Not thread-safe. */
final class FeedWatch {
    /** The wait grows to so many leases at most, which is less than the lag for which a broker is fenced. */
    private static final int LONGEST_LEASES = 3;

    private final long patienceNs;
    private long waitNs;
    private long appliedOffset;
    private long committedOffset;
    private long deadlineNs = Nanos.NEVER;

    /** @param patienceNs how long the feed may stand still behind the controller */
    FeedWatch(long patienceNs) {
        this.patienceNs = patienceNs;
        this.waitNs = patienceNs;
    }

    /** Sets the {@link CrowdFactor}. */
    void crowd(int factor, long leaseNs) {
        waitNs = Math.max(patienceNs, Math.min(factor * patienceNs, LONGEST_LEASES * leaseNs));
    }

    /** The controller has committed everything below {@code offset}. */
    void committed(long offset, long nowNs) {
        committedOffset = Math.max(committedOffset, offset);
        if (appliedOffset < committedOffset && deadlineNs == Nanos.NEVER) {
            deadlineNs = nowNs + waitNs;
        }
    }

    /** The feed has delivered everything below {@code offset}. */
    void progress(long offset, long nowNs) {
        appliedOffset = Math.max(appliedOffset, offset);
        deadlineNs = appliedOffset < committedOffset ? nowNs + waitNs : Nanos.NEVER;
    }

    /** True once each time the feed has stood still for too long. */
    boolean isStalled(long nowNs) {
        if (nowNs < deadlineNs) {
            return false;
        }
        deadlineNs = nowNs + waitNs;
        return true;
    }

    long committedOffset() {
        return committedOffset;
    }

    long deadlineNs() {
        return deadlineNs;
    }
}
