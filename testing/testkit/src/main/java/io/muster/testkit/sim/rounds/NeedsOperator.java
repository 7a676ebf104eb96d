package io.muster.testkit.sim.rounds;

/** The only states in which a partition may wait for a person. docs/self-healing.md has the reason and the action for each. */
public enum NeedsOperator {
    /** Half of the voters or more are down. */
    NO_QUORUM,
    /** The metadata was restored or recovered, and the durable resource has not been resumed. */
    RESTORED_METADATA,
    /** The partition has killed the processes of its owners. */
    PARKED,
    /** No healthy broker has the required tags. */
    NO_SUITABLE_BROKER,
    /** No healthy broker is known to have every acknowledged write. */
    NO_COMPLETE_COPY
}
