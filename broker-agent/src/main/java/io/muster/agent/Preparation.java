package io.muster.agent;

import java.util.Map;

/** One request to prepare a replica, as given to {@link Workload#prepareAsync}. Thread-safe; no method blocks. */
public interface Preparation {
    /** The partition. */
    Partition partition();

    /**
     * The properties of its resource when this request was made; {@link Workload#propertiesChanged} reports later changes. Immutable.
     *
     * @since 0.2.0
     */
    default Map<String, String> properties() {
        return Map.of();
    }

    /**
     * Reports progress, in any unit. {@code muster partitions describe} and a drain show it. Frequent calls are cheap: the numbers are only
     * stored, and sent about once a second. Progress restarts the prepare timeout, so a copy that advances is not abandoned.
     *
     * @throws IllegalArgumentException unless {@code 0 <= done <= total}
     */
    void reportProgress(long done, long total);

    /**
     * True once the replica is no longer needed: it was moved, deleted or declared failed, or this broker is stopping. Stop the work and
     * complete the stage, normally or exceptionally. The replica does not count as ready either way.
     */
    boolean isCancelled();

    /** Runs {@code action} on a Muster thread when this is cancelled, or on this thread if it already is. Its exceptions are ignored. */
    void onCancel(Runnable action);
}
