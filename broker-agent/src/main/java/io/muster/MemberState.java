package io.muster;

import io.muster.agent.core.AgentState;

/** What a member can do now. */
public enum MemberState {
    /** It looks for the controller, or waits to be registered. It owns nothing. */
    JOINING,
    /** It is known to the cluster and serves nothing: it is not ready yet, the controller has fenced it, or its lease has expired. */
    FENCED,
    /** It may own partitions, or it has no lease and still serves those of resources that need no quorum. */
    ACTIVE,
    /** It hands its partitions over, because it was closed. */
    LEAVING,
    /** It has left the cluster in order. Final. */
    STOPPED,
    /** It has failed and owns nothing. Final. */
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
