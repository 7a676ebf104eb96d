package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.Setbacks;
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

    /** True if the leader can hand over to {@code to} now. Not where an owner may have failed to lead. */
    boolean mayReturn(PartitionState state, int to) {
        return !state.isMoving()
                && image.suspect(state.slot()).isEmpty()
                && state.leader() != PartitionState.NONE
                && state.leader() != to
                && state.isReady(to)
                && isTrusted(state, to)
                && transitions.brokers().mayLead(state, to)
                && hasTime(state.leader())
                && hasTime(to);
    }

    private boolean isTrusted(PartitionState state, int to) {
        Setbacks setbacks = transitions.brokers().setbacks();
        return setbacks.admitsOptionalWork(to) && setbacks.trustsToLead(state, to);
    }

    private boolean hasTime(int broker) {
        int index = transitions.brokers().indexOf(broker);
        return index >= 0
                && ofBroker[index] < throttle.of(broker)
                && ofBroker[index]
                        < Departure.handOversAtOnce(transitions.brokers().replicas(index));
    }

    void begin(PartitionState state, int to) {
        ofBroker[transitions.brokers().indexOf(state.leader())]++;
        ofBroker[transitions.brokers().indexOf(to)]++;
        transitions.grants().revoke(state, to);
        count++;
    }

    int count() {
        return count;
    }
}
