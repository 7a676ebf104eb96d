package io.muster.agent.core.replica;

import io.muster.agent.core.lease.Standing;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a replica that is neither serving nor a prepared standby.
 *
 * @param error the last exception or the reason for waiting; may be empty
 * @param lacksCopy the application does not confirm that it has the data
 */
public record ReplicaCondition(State state, String error, boolean lacksCopy) {
    private static final Map<State, ReplicaCondition> WITH_COPY = withoutError(false);
    private static final Map<State, ReplicaCondition> WITHOUT_COPY = withoutError(true);

    private static Map<State, ReplicaCondition> withoutError(boolean lacksCopy) {
        Map<State, ReplicaCondition> conditions = new EnumMap<>(State.class);
        for (State state : State.values()) {
            conditions.put(state, new ReplicaCondition(state, "", lacksCopy));
        }
        return conditions;
    }

    private static ReplicaCondition shared(State state, String error, boolean lacksCopy) {
        return error.isEmpty()
                ? Objects.requireNonNull((lacksCopy ? WITHOUT_COPY : WITH_COPY).get(state))
                : new ReplicaCondition(state, error, lacksCopy);
    }

    /** Null if the replica is steady, or is only waiting to be dropped. */
    static @Nullable ReplicaCondition of(LocalReplica replica, Standing standing) {
        // The controller takes a leader without a condition for a serving one.
        boolean isReleasing =
                replica.isReleasing() || (replica.target().resigns() && replica.phase() != ReplicaPhase.LEADING);
        if (!isReleasing && (!replica.isAssigned() || replica.phase() == ReplicaPhase.LEADING)) {
            return null;
        }
        Attempts attempts = replica.attempts();
        boolean isLeader = replica.leadEpoch() != LocalReplica.NONE;
        boolean lacksCopy = !replica.hasCopy();
        if (attempts.failures() > 0 && (isLeader || replica.hasFailed() || (!isReleasing && !replica.isPrepared()))) {
            return shared(State.FAILING, attempts.lastFailure(), lacksCopy);
        }
        if (isReleasing) {
            String cause =
                    replica.isReleasing() ? "" : "its broker has given it up, and the controller has not recorded that";
            return shared(State.RELEASING, cause, lacksCopy);
        }
        String reason = attempts.isWaiting() ? attempts.waitReason() : "";
        if (!replica.isPrepared()) {
            return shared(State.PREPARING, reason, lacksCopy);
        }
        if (!isLeader) {
            Replication replication = replica.replication();
            if (replication != null && !replication.viewFailure().isEmpty()) {
                return shared(State.FAILING, replication.viewFailure(), lacksCopy);
            }
            return lacksCopy ? shared(State.PREPARING, reason, true) : null;
        }
        boolean awaitsLease = replica.waitsToLead() && !standing.tenure().holds();
        return shared(awaitsLease ? State.SUSPENDED : State.STARTING, reason, lacksCopy);
    }
}
