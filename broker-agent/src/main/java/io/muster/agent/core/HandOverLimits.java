package io.muster.agent.core;

import java.time.Duration;

/**
 * How long a hand-over waits for this broker.
 *
 * @param releaseTimeout that of the cluster; a resource may have its own
 */
record HandOverLimits(Duration releaseTimeout, Duration shutdownTimeout) {
    /** The limit for callbacks, and for actions in an operator's move or after a failure. */
    Duration release(ReplicaTarget target) {
        return target.releaseTimeout(releaseTimeout);
    }

    /** The action limit, for balancing and for an operation that empties this broker. */
    Duration action(ReplicaTarget target) {
        Duration release = release(target);
        return release.compareTo(shutdownTimeout) > 0 ? release : shutdownTimeout;
    }
}
