package io.muster.agent.core;

import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica that is neither serving nor a prepared standby.
 *
 * @param error the last exception or the reason for waiting; may be empty
 * @param lacksCopy the application does not confirm that it has the data
 */
record ReplicaCondition(State state, String error, boolean lacksCopy) {
    private static final List<ReplicaCondition> WITHOUT_ERROR = Arrays.stream(State.values())
            .flatMap(state -> Stream.of(new ReplicaCondition(state, "", false), new ReplicaCondition(state, "", true)))
            .toList();

    private static ReplicaCondition shared(State state, String error, boolean lacksCopy) {
        return error.isEmpty()
                ? WITHOUT_ERROR.get(2 * state.ordinal() + (lacksCopy ? 1 : 0))
                : new ReplicaCondition(state, error, lacksCopy);
    }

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
            return shared(State.FAILING, ApplicationText.line(attempts.lastFailure()), lacksCopy);
        }
        if (isReleasing) {
            return shared(State.RELEASING, "", lacksCopy);
        }
        String reason = attempts.isWaiting() ? ApplicationText.line(attempts.waitReason()) : "";
        if (!replica.isPrepared()) {
            return shared(State.PREPARING, reason, lacksCopy);
        }
        if (!isLeader) {
            Replication replication = replica.replication();
            return replication == null || replication.viewFailure().isEmpty()
                    ? null
                    : shared(State.FAILING, ApplicationText.line(replication.viewFailure()), lacksCopy);
        }
        boolean awaitsLease = replica.waitsToLead() && !standing.tenure().holds();
        return shared(awaitsLease ? State.SUSPENDED : State.STARTING, reason, lacksCopy);
    }
}
