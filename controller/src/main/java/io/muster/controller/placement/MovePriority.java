package io.muster.controller.placement;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.PartitionState;

/** How urgent a move is, the most urgent first. A partition has one move at a time, so a move inherits the urgency of what it blocks. */
public enum MovePriority {
    /** The partition has lost a replica, or has fewer than its replication factor. */
    REPAIR,
    /** It has a replica on a broker that is being emptied, or is leaving a broker that takes no work. */
    DRAIN,
    /** The move only evens out the load. */
    BALANCE;

    /** Of the partition's present move, or of the one that it needs. */
    public static MovePriority of(PartitionState state, BrokerIndex brokers) {
        int usable = 0;
        boolean drains = false;
        for (int i = 0; i < state.replicaCount(); i++) {
            int id = state.replica(i);
            int b = brokers.indexOf(id);
            if (b >= 0 && !state.isAdding(id)) {
                boolean staysReady = state.keeps(id) && state.isReady(id) && brokers.isLive(b);
                usable += staysReady || !brokers.isLost(state, id) ? 1 : 0;
                drains |= brokers.use(b) == BrokerUse.LEAVING
                        || brokers.successor(id) != PartitionState.NONE
                        || (state.isRemoving(id) && takesNoWork(brokers, b));
            }
        }
        if (usable < state.resource().replicationFactor()) {
            return REPAIR;
        }
        return drains ? DRAIN : BALANCE;
    }

    static boolean takesNoWork(BrokerIndex brokers, int index) {
        return brokers.use(index) != BrokerUse.OPEN || brokers.broker(index).state() == BrokerState.STOPPING;
    }
}
