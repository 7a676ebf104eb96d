package io.muster.testkit.sim.rounds;

import io.muster.agent.core.port.CallbackKind;
import org.jspecify.annotations.Nullable;

/** What happens to a converged cluster at the end of a run, when no operator is left. The healing trial injects it. */
public enum Incident {
    LOST_BROKERS(Needs.NOTHING, 0, 20),
    EMPTY_DISKS(Needs.NOTHING, 5, 30),
    POWER_CUT(Needs.NOTHING, 5, 30),
    HUNG_GUARDED_ACTION(Needs.NOTHING, 10, 30),
    HUNG_LEAD(Needs.NOTHING, 10, 40),
    HUNG_RELEASE(Needs.NOTHING, 10, 30),
    HUNG_PREPARE(Needs.NOTHING, 10, 40),
    DEPENDENCY_OUTAGE(Needs.NOTHING, 15, 30),
    BROKEN_REPLICAS(Needs.NOTHING, 1, 90),
    CRASH_IN_LEAD(Needs.NOTHING, 1, 90),
    /** Every {@code prepare} of a new broker throws or hangs. While moves to it are in progress, another broker is lost. */
    BAD_NEW_BROKER(Needs.NOTHING, 0, 70),
    FULL_DISK(Needs.DURABLE, 5, 20),
    CORRUPT_REPLICA(Needs.DECLARED, 0, 20),
    LAGGING_FOLLOWER(Needs.REPLICATED, 0, 20),
    /** In half of the cases another broker is lost first, so that ready sets are at their minimum. */
    BROKEN_REPLICATION_LINK(Needs.REPLICATED, 0, 30),
    /** A broker is lost, and the target of a slow replacement pauses until it is fenced. */
    PAUSE_DURING_COPY(Needs.DURABLE, 30, 20),
    /** A lost broker returns while its replacements copy slowly. */
    LATE_RETURN(Needs.DURABLE, 30, 20),
    /** The operator's last request raises the replica count and the minimum together, and the copies are slow. */
    RAISED_MINIMUM(Needs.REPLICATED, 0, 10);

    /** What the cluster must have. */
    public enum Needs {
        NOTHING,
        DURABLE,
        DECLARED,
        REPLICATED
    }

    public final Needs needs;

    /** How long it takes to unfold. The bounds count from then. */
    public final int lastsSeconds;

    /** How long a partition may be unserved in total, while a healthy broker could serve it. The timeout of a hung call comes on top. */
    public final int unservedSeconds;

    Incident(Needs needs, int lastsSeconds, int unservedSeconds) {
        this.needs = needs;
        this.lastsSeconds = lastsSeconds;
        this.unservedSeconds = unservedSeconds;
    }

    /** The call that hangs, and is only found by its timeout; null if there is none. */
    @Nullable
    public CallbackKind hungCall() {
        return switch (this) {
            case HUNG_PREPARE, BAD_NEW_BROKER -> CallbackKind.PREPARE;
            case HUNG_LEAD -> CallbackKind.LEAD;
            default -> null;
        };
    }
}
