package io.muster.agent.core.handover;

import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.OwnershipMode;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.PartitionState;
import org.jspecify.annotations.Nullable;

/**
 * Checks invariant 5 on the broker that loses a partition: another broker is granted a leased partition only after this one has
 * released it or its lease has expired. A lease that is still valid now was valid at that grant.
 *
 * @param me this broker's id
 * @param listener told of each violation
 */
public record OverlapWatch(int me, AgentListener listener) {
    private static final SafeLogger LOG = SafeLogger.of(OverlapWatch.class);

    /**
     * Compares what this broker owns with what the image says.
     *
     * @param ownership this broker's ownership of the partition; null if it has none
     * @return true if the partition has two owners
     */
    public boolean check(@Nullable OwnershipHandle ownership, PartitionState state) {
        if (ownership != null
                && state.leader() != PartitionState.NONE
                && state.leader() != me
                && state.leaderEpoch() > ownership.epoch()
                && state.resource().ownership() != OwnershipMode.TOKEN_FENCED
                && ownership.lease().holds()) {
            listener.overlapped(ownership, state.leader(), state.leaderEpoch());
            LOG.error(
                    "Broker {}: partition {} has two owners at once. It was granted to broker {} at epoch {} while this broker"
                            + " still owned it at epoch {} under a valid lease. This is a bug in Muster: keep the logs of all voters and"
                            + " report it.",
                    me,
                    ownership.partition(),
                    state.leader(),
                    state.leaderEpoch(),
                    ownership.epoch());
            return true;
        }
        return false;
    }
}
