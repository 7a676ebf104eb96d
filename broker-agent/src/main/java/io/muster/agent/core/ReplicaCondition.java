package io.muster.agent.core;

import io.muster.rpc.v1.ReplicaStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica that is neither serving nor a prepared standby.
 *
 * @param error the last exception or the reason for waiting; may be empty
 * @param lacksCopy the application does not confirm that it has the data
 */
record ReplicaCondition(State state, String error, boolean lacksCopy) {
    /** Null if the replica is steady, or is only waiting to be dropped. */
    static @Nullable ReplicaCondition of(LocalReplica replica, Standing standing) {
        OwnershipHandle ownership = replica.ownership();
        boolean isReleasing = ownership != null && ownership.isClosed();
        if (!isReleasing && (!replica.isAssigned() || replica.phase() == ReplicaPhase.LEADING)) {
            return null;
        }
        Attempts attempts = replica.attempts();
        boolean isLeader = replica.leadEpoch() != LocalReplica.NONE;
        boolean lacksCopy = !replica.hasCopy();
        if (attempts.failures() > 0 && (isLeader || (!isReleasing && !replica.isPrepared()))) {
            return new ReplicaCondition(State.FAILING, ApplicationText.line(attempts.lastFailure()), lacksCopy);
        }
        if (isReleasing) {
            return new ReplicaCondition(State.RELEASING, "", lacksCopy);
        }
        String reason = attempts.isWaiting() ? ApplicationText.line(attempts.waitReason()) : "";
        if (!replica.isPrepared()) {
            return new ReplicaCondition(State.PREPARING, reason, lacksCopy);
        }
        if (!isLeader) {
            Replication replication = replica.replication();
            return replication == null || replication.viewFailure().isEmpty()
                    ? null
                    : new ReplicaCondition(State.FAILING, ApplicationText.line(replication.viewFailure()), lacksCopy);
        }
        boolean awaitsLease = replica.waitsToLead() && !standing.tenure().holds();
        return new ReplicaCondition(awaitsLease ? State.SUSPENDED : State.STARTING, reason, lacksCopy);
    }
}
