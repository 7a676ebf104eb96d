package io.muster.controller.decide.balance;

import io.muster.controller.decide.Owners;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.placement.MoveBudget;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.BitSet;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Starts the hand-overs that partitions need, a few for each broker in one round. Not thread-safe. */
final class LeaderReturns {
    /** While hand-overs are in progress, the search for more ends after so many had to be postponed. */
    private static final int POSTPONED_MAX = 500;

    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final Throttle throttle;
    /** By broker index, the hand-overs of this round that it takes part in. */
    private final int[] ofBroker;

    private final BitSet handled = new BitSet();
    private boolean areInProgress;
    private int postponed;
    private int count;

    LeaderReturns(MetadataImage image, PartitionTransitions transitions, Throttle throttle) {
        this.throttle = throttle;
        this.image = image;
        this.transitions = transitions;
        this.ofBroker = new int[transitions.brokers().size()];
    }

    /** Returns leaderships of the selected brokers, by id, to their preferred replicas. Reads only partitions with another leader. */
    void returnFrom(IntPredicate isSelected, MoveBudget budget) {
        areInProgress |= transitions.handOvers().unseen() > 0;
        postponed = 0;
        PrimitiveIterator.OfInt slots = image.sets().notPreferred();
        while (slots.hasNext()
                && budget.hasRoomForHandOver()
                && !transitions.isFull()
                && !(areInProgress && postponed >= POSTPONED_MAX)) {
            PartitionState state = transitions.now(slots.nextInt());
            if (isSelected.test(state.leader())) {
                start(state, budget);
            }
        }
    }

    /** Starts the hand-over that the partition needs, if there is one and the limits allow it. */
    void start(PartitionState state, MoveBudget budget) {
        Need need = transitions.needs().leader(state);
        if (need == null || !need.canProceed() || !budget.hasRoomForHandOver()) {
            return;
        }
        int to = need.destination();
        if (isThrottled(state.leader())
                || isThrottled(to)
                || transitions.handOvers().incoming(to) >= throttle.of(to)) {
            postponed++;
            return;
        }
        if (!hasTime(state.leader()) || !hasTime(to)) {
            transitions.evidence().owners().awaitRoom(state.leader());
            postponed++;
            return;
        }
        handled.set(state.slot());
        if (begin(state, to)) {
            budget.take();
            areInProgress = true;
        } else if (!transitions.handOvers().isAsked(state)) {
            postponed++;
        }
    }

    private boolean isThrottled(int broker) {
        int index = transitions.brokers().indexOf(broker);
        return index < 0 || ofBroker[index] >= throttle.of(broker);
    }

    /** A round that only continues hand-overs follows the last one closely, so it counts the releases that are still running. */
    private boolean hasTime(int broker) {
        int index = transitions.brokers().indexOf(broker);
        int earlier = throttle.startsMoves() ? 0 : image.work(broker).releasingCount();
        return earlier + ofBroker[index]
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

    /** The slots whose hand-over has started, or waits for its owner or its target. */
    IntStream handled() {
        return handled.stream();
    }

    int count() {
        return count;
    }
}
