package io.muster.agent.core.replica;

import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ReplicaCondition} of a replica that is not steady, since when it has lasted, and whether the controller of this session knows it. A
 * large creation makes hundreds of thousands, so the replica holds its status and no step needs a hash lookup. A new controller knows none, so
 * each session sends them all again. Not thread-safe.
 */
public final class ReplicaStatus {
    public static final long STUCK_AFTER_NS = 10_000_000_000L;

    private final LocalReplica replica;

    /** Null while the replica is steady. */
    private @Nullable ReplicaCondition condition;

    private long sinceNs;

    /** The controller of this session has a condition of the replica. */
    private boolean isKnown;

    private boolean isUnsent;
    private @Nullable AwaitedCall call;
    private long progressNs;

    public ReplicaStatus(LocalReplica replica) {
        this.replica = replica;
    }

    /** True if the replica needs no status. */
    public static boolean isSteady(LocalReplica replica, Standing standing) {
        return awaitedCall(replica) == null && ReplicaCondition.of(replica, standing) == null;
    }

    /** Null if the replica is serving, or its {@code prepare} waits for a thread. The calls of a removed replica are timed, because it may return. */
    private static @Nullable AwaitedCall awaitedCall(LocalReplica replica) {
        PreparationHandle preparation = replica.preparation();
        boolean isTimed = replica.isReleasing() || replica.phase() != ReplicaPhase.LEADING;
        return isTimed && (preparation == null || preparation.hasStarted()) ? AwaitedCall.of(replica) : null;
    }

    private static boolean waits(LocalReplica replica) {
        if (replica.isReleasing()) {
            // The controller reports an ownership that is still awaited. A slow lead is reported whether or not its
            // ownership is closed.
            boolean isSlow = replica.phase() == ReplicaPhase.STARTING
                    || Objects.requireNonNull(replica.grant()).hasOverdueCall();
            return replica.isAbandoned() || (isSlow && !replica.target().releases());
        }
        return replica.isAssigned() && replica.phase() != ReplicaPhase.LEADING;
    }

    /** Returns true if the condition has changed. */
    public boolean refresh(Standing standing, long nowNs) {
        AwaitedCall awaited = awaitedCall(replica);
        if (!Objects.equals(awaited, call)) {
            call = awaited;
            progressNs = nowNs;
        }
        boolean isStuck = awaited != null && waits(replica) && nowNs - progressNs >= STUCK_AFTER_NS;
        ReplicaCondition now = isStuck
                ? new ReplicaCondition(
                        State.STUCK, Objects.requireNonNull(awaited).problem(), !replica.hasCopy())
                : ReplicaCondition.of(replica, standing);
        if (Objects.equals(now, condition)) {
            return false;
        }
        if (now == null || condition == null || now.state() != condition.state()) {
            sinceNs = isStuck ? progressNs : nowNs;
        }
        condition = now;
        return true;
    }

    /** Returns false if it was unsent already. */
    public boolean markUnsent() {
        boolean wasSent = !isUnsent;
        isUnsent = true;
        return wasSent;
    }

    /** Returns false if there is nothing to send: the condition has ended before the controller learned of it. */
    public boolean markSent() {
        boolean isNews = condition != null || isKnown;
        isUnsent = false;
        isKnown = condition != null;
        return isNews;
    }

    public void sessionBegins() {
        isKnown = false;
    }

    /** True if the replica was steady at the last refresh, and the controller knows that. */
    public boolean isNeedless() {
        return condition == null && !isUnsent && call == null;
    }

    public LocalReplica replica() {
        return replica;
    }

    public @Nullable ReplicaCondition condition() {
        return condition;
    }

    public long sinceNs() {
        return sinceNs;
    }
}
