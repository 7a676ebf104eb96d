package io.muster.agent.core.replica;

import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import org.jspecify.annotations.Nullable;

/**
 * The application code that a replica waits for. Two values are equal only if it has made no progress in between.
 *
 * @param resourceId the replica's resource
 * @param kind null for the guarded actions of a closed ownership
 * @param id of the {@link Callback}; 0 for guarded actions
 * @param progress the work that a {@code prepare} has reported as done
 */
public record AwaitedCall(long resourceId, @Nullable CallbackKind kind, long id, long progress) {
    /** Null if nothing runs. */
    public static @Nullable AwaitedCall of(LocalReplica replica) {
        long resourceId = replica.partition().resourceId();
        Callback call = replica.call();
        if (call == null) {
            // A closed ownership without actions only waits for the controller to store its checkpoint.
            Grant grant = replica.grant();
            boolean onlySaves = replica.phase() == ReplicaPhase.STANDBY && grant != null && grant.isDrained();
            return replica.isReleasing() && !onlySaves ? new AwaitedCall(resourceId, null, 0, 0) : null;
        }
        long progress =
                call instanceof Callback.Prepare prepare ? prepare.preparation().done() : 0;
        return new AwaitedCall(resourceId, call.kind(), call.id(), progress);
    }

    public String problem() {
        return name() + " has not returned";
    }

    private String name() {
        if (kind == null) {
            return "a guarded action";
        }
        return switch (kind) {
            case PREPARE -> "prepare";
            case LEAD -> "lead";
            case RELEASE -> "release";
            case DROP -> "drop";
            case REPLICAS_CHANGED -> "replicasChanged";
            case BEFORE_RELEASE -> "beforeRelease";
            case PROPERTIES_CHANGED -> "propertiesChanged";
        };
    }
}
