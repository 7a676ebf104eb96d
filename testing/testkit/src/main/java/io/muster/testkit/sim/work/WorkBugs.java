package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.core.base.LocalData;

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

    /** A long job leaves its guard when its partition is revoked, so the hand-over does not wait for it. */
    default boolean leavesGuardAtRevoke() {
        return false;
    }

    /** A key that the application removes keeps its worker. */
    default boolean keepsRemovedKey() {
        return false;
    }

    /** The ownership that a periodic job gets. */
    default Ownership givenToJob(Ownership ownership) {
        return ownership;
    }

    /** A save after the end of the lease is discarded. */
    default boolean losesSaveAfterLapse() {
        return false;
    }

    /** Whether the storage refuses lower tokens than it has seen. */
    default boolean storageChecksTokens() {
        return true;
    }

    /** Decides what the leader of a replicated partition acknowledges. Its log has {@code end} writes. */
    default ReplicationTracker tracker(Ownership ownership, long end) {
        return ownership.readySet().track(0, end, LocalLogs.MAX_LAG);
    }

    /** The test makes every write to replicated partitions, and no fetch arrives twice. */
    default boolean scriptsReplication() {
        return false;
    }

    /** Changes what a starting broker declares about its data. */
    default LocalData declared(LocalData data) {
        return data;
    }
}
