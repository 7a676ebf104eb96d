package io.muster.it.history;

/** The rules that a run must not violate. */
public enum Rule {
    /** An acknowledged change is in the log at the offset that its client received. */
    ACKNOWLEDGED_SURVIVES,
    /** A request is applied at most once. */
    DONE_ONCE,
    /** A refused change is not in the log. */
    REFUSED_IS_NOT_DONE,
    /** If a change was requested after another one was acknowledged, it comes after it in the log. */
    REAL_TIME_ORDER,
    /** A strict read includes every change that was acknowledged before the request. */
    STRICT_READ_IS_FRESH,
    /** A read matches the log at its offset. */
    READ_IS_TRUE,
    /** The epochs of accepted effects never decrease. */
    EPOCHS_RISE,
    /** If a node acts with an epoch, the log has granted that epoch to it. */
    EPOCH_WAS_GRANTED,
    /** The guards of two nodes never allow actions for one leased partition at the same time. */
    NO_BELIEVED_OVERLAP,
    /** All voters have the same log. */
    LOGS_AGREE,
    /** The committed log satisfies the cluster's invariants. */
    LOG_INVARIANTS,
    /** The last complete copy of a durable partition is not dropped, and its last ready replica is not forgotten. */
    LAST_COPY_KEPT,
    /** A leader has every acknowledged write, unless the log records an unclean election. */
    LEADER_HAS_WRITES,
    /** In the end, every durable partition has as many complete, ready copies as its replication factor. */
    REPAIRED,
    /** A healthy, connected majority of the voters commits within {@link CommitGap#LIMIT}. */
    MAJORITY_COMMITS,
    /** A run must be large enough to be meaningful. */
    LARGE_ENOUGH
}
