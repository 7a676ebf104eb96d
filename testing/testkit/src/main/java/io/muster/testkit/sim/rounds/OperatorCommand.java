package io.muster.testkit.sim.rounds;

/** What the simulated operator requests. A command counts as used when it has changed the log. */
public enum OperatorCommand {
    CREATE,
    DELETE,
    RECREATE,
    GROW,
    /** Any setting of a resource. */
    ALTER,
    SET_REPLICAS,
    /** Pauses a resource, and resumes it later. */
    PAUSE_RESOURCE,
    MOVE,
    REASSIGN,
    ELECT,
    ELECT_UNCLEAN,
    RELEASE,
    FENCE,
    CORDON,
    SET_CAPACITY,
    DRAIN,
    DRAIN_LEADERS,
    REPLACE,
    REPLACE_NOW,
    MAINTENANCE,
    /** Decommissions a live broker, or removes a dead one. */
    REMOVE,
    /** Pauses, resumes or cancels an operation. */
    CHANGE_OPERATION,
    PAUSE_BALANCE,
    LIFT_HOLD,
    CHANGE_SETTING,
    CHANGE_TIMING,
    FINALIZE_LEVEL,
    /** Starts a broker with {@code node.id=auto}. */
    ADD_BROKER,
    /** Lets the controller forget stopped brokers, and adds a broker that stops before it has replicas. */
    SCALE_IN,
    /** A broker drains itself, or ends its own drain. */
    OWN_DRAIN,
    /** A broker leaves for good, and later joins again. */
    LEAVE,
    /** Leaves the controller without free metadata quota for some seconds; it counts when growth is rejected. */
    EXCEED_QUOTA,
    /** An invalid request; it counts when it is rejected. */
    MISTAKE
}
