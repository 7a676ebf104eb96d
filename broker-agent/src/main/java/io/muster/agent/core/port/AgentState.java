package io.muster.agent.core.port;

/** The states of an agent. The names appear in logs, metrics and on the status page. */
public enum AgentState {
    /** Looking for the controller; was never registered yet. */
    JOINING,
    /** Has asked the controller to register it, and waits for the answer. */
    REGISTERING,
    /** Registered, but may own nothing: it is not caught up, not ready or not healthy yet, or the controller has fenced it. */
    FENCED,
    /** Unfenced, with a valid lease: it owns what the image assigns to it. */
    ACTIVE,
    /** Was active, but its lease has expired: it serves nothing until a renewal arrives or the controller fences it. */
    LAPSED,
    /** As {@link #LAPSED}, but it still serves the partitions of resources that need no quorum. */
    NO_QUORUM,
    /** Has asked the controller to move its work to others, and waits until nothing is left. */
    STOPPING,
    /** Has closed every guard, and waits for the last callbacks to return. */
    RELEASING,
    /** Has left the cluster. Final. */
    STOPPED,
    /** The controller has refused it for good: it owns nothing and does not try again. The reason says what to do. Final. */
    FAILED;

    /** True for {@link #STOPPED} and {@link #FAILED}, which are never left. */
    public boolean isFinal() {
        return this == STOPPED || this == FAILED;
    }
}
