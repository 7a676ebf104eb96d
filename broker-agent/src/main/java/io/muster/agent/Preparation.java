package io.muster.agent;

/** One request to prepare a replica, as given to {@link Workload#prepareAsync}. Thread-safe; no method blocks. */
public interface Preparation {
    /** The partition. */
    Partition partition();

    /**
     * Says how far the work is, in any unit. {@code muster partitions describe} and a drain show it. Call it as often as you like: the
     * numbers are only stored, and sent about once a second.
     *
     * @throws IllegalArgumentException unless {@code 0 <= done <= total}
     */
    void reportProgress(long done, long total);

    /**
     * True once the replica is no longer wanted: it was moved elsewhere or deleted, or this broker stops. End the work and complete the
     * stage, normally or exceptionally. The replica does not count as ready either way.
     */
    boolean isCancelled();

    /** Runs {@code action} on a thread of Muster when this is cancelled, or on this thread if it already is. What it throws is ignored. */
    void onCancel(Runnable action);
}
