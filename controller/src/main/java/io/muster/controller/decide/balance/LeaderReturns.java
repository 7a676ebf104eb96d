package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.Owners;
import io.muster.controller.placement.RecentFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;

/** Leaderships that go to the replicas that are to have them, a few of each broker in one round. Not thread-safe. */
final class LeaderReturns {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final Throttle throttle;
    /** Hand-overs of this round that each broker takes part in. */
    private final int[] ofBroker;

    private int count;

    LeaderReturns(MetadataImage image, PartitionTransitions transitions, Throttle throttle) {
        this.throttle = throttle;
        this.image = image;
        this.transitions = transitions;
        this.ofBroker = new int[transitions.brokers().size()];
    }

    /** True if the leader can hand over to {@code to} in this round. */
    boolean mayReturn(PartitionState state, int to) {
        return isAllowed(state, to)
                && hasTime(state.leader())
                && hasTime(to)
                && transitions.handOvers().incoming(to) < throttle.of(to);
    }

    /** Not where an owner may have failed to lead. */
    boolean isAllowed(PartitionState state, int to) {
        return !state.isMoving()
                && image.suspect(state.slot()).isEmpty()
                && state.leader() != PartitionState.NONE
                && state.leader() != to
                && state.isReady(to)
                && isTrusted(state, to)
                && transitions.brokers().mayLead(state, to);
    }

    private boolean isTrusted(PartitionState state, int to) {
        RecentFailures recentFailures = transitions.brokers().recentFailures();
        return recentFailures.admitsOptionalWork(to) && recentFailures.trustsToLead(state, to);
    }

    private boolean hasTime(int broker) {
        int index = transitions.brokers().indexOf(broker);
        return index >= 0
                && ofBroker[index] < throttle.of(broker)
                && ofBroker[index]
                        < Departure.handOversAtOnce(transitions.brokers().replicas(index));
    }

    /** Revokes the leadership, or asks its owner. Returns true if that takes a place in the budget, which an earlier request does not. */
    boolean begin(PartitionState state, int to) {
        boolean isNew = transitions.evidence().owners().consent(state) == Owners.Consent.NOT_ASKED;
        if (transitions.handOvers().admit(state, to)) {
            transitions.grants().revoke(state, to);
            count++;
        } else if (!isNew || !transitions.handOvers().isAsked(state)) {
            return false;
        }
        ofBroker[transitions.brokers().indexOf(state.leader())]++;
        ofBroker[transitions.brokers().indexOf(to)]++;
        return true;
    }

    int count() {
        return count;
    }
}
