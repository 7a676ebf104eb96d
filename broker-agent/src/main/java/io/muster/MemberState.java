package io.muster;

import io.muster.agent.core.port.AgentState;

/** The lifecycle state of a member. */
public enum MemberState {
    /** Discovering the controller or waiting for registration. Owns no partitions. */
    JOINING,
    /** Registered but not serving: it is not ready yet, the controller has fenced it, or its lease has expired. */
    FENCED,
    /** May own partitions, or has no lease and still serves those of resources that need no quorum. */
    ACTIVE,
    /** Closed, and handing over its partitions. */
    LEAVING,
    /** Left the cluster gracefully. Terminal. */
    STOPPED,
    /** Failed, and owns no partitions. Terminal. */
    FAILED;

    static MemberState of(AgentState state) {
        return switch (state) {
            case JOINING, REGISTERING -> JOINING;
            case FENCED, LAPSED -> FENCED;
            case ACTIVE, NO_QUORUM -> ACTIVE;
            case STOPPING, RELEASING -> LEAVING;
            case STOPPED -> STOPPED;
            case FAILED -> FAILED;
        };
    }
}
