package io.muster.agent.core.replica;

/** Whether the last {@code prepare} of a replica still counts. It only moves down this list, until the next {@code prepare} or {@code drop}. */
public enum ReplicaValidity {
    /** Nothing has invalidated it. */
    CURRENT,
    /** The replica is durable and may have missed writes. */
    STALE,
    /** The application has declared a failure that left the data intact. */
    FAILED,
    /** The data is lost, and the metadata may still rely on it. No {@code prepare} may create an empty copy. */
    LOST,
    /** The data is lost, and the image reflects that. */
    LOSS_RECORDED;

    boolean isAtLeast(ReplicaValidity other) {
        return compareTo(other) >= 0;
    }
}
