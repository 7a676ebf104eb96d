package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;

/** Hooks with which a test adds a bug to owners and their storage. By default there are no bugs. */
public interface WorkBugs {
    /** The token that an owner includes in its writes. */
    default long token(Ownership ownership) {
        return ownership.epoch();
    }

    /** A broker that gives up the leadership of a partition drops its copy too. */
    default boolean dropsOnRelease() {
        return false;
    }

    /** Whether the storage refuses lower tokens than it has seen. */
    default boolean storageChecksTokens() {
        return true;
    }
}
