package io.muster.agent.core.port;

/** How an ownership ended. */
public enum ReleaseOutcome {
    /** It was released while the lease was valid: the next owner waited for nothing else. */
    HANDED_OVER,
    /** The lease expired before it was released: the cluster had to wait for that, or did not know of it. */
    LAPSED,
    /** This broker was leaving and released it without being asked. */
    LEFT
}
