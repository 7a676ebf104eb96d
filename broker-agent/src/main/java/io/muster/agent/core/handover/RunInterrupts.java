package io.muster.agent.core.handover;

import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.replica.Grant;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaTarget;
import java.util.Optional;

/**
 * Which changes of a replica interrupt its periodic run at once. The passing of time does so in two other places: when a hand-over stops
 * waiting ({@link ReleaseTimeouts}), and when the session is about to expire ({@link io.muster.agent.core.lease.LeaseKeeper}). Stateless.
 */
final class RunInterrupts {
    private RunInterrupts() {}

    /** A clause for the log; empty if the run may continue. */
    static Optional<String> reason(LocalReplica replica, Grant grant, Standing standing) {
        ReplicaTarget target = replica.target();
        if (replica.hasFailed()) {
            return Optional.of("its replica has failed");
        }
        if (standing.registered() && !standing.mayLead()) {
            return Optional.of("its broker is fenced");
        }
        boolean isNewest = (target.leads() || target.releases())
                && target.leaderEpoch() == grant.ownership().epoch();
        return isNewest || grant.isGivenBack(target, standing)
                ? Optional.empty()
                : Optional.of("the partition was granted again or deleted");
    }
}
