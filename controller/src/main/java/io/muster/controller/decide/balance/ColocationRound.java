package io.muster.controller.decide.balance;

import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.Colocation;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets the partitions of co-located resources follow their anchors, as part of one {@link BalanceRound} that has decided where the anchors
 * go. Not thread-safe.
 */
final class ColocationRound {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final LeaderReturns returns;
    private final MoveBudget budget;
    private int followed;

    /** @param budget what {@link BalanceRound} has left */
    ColocationRound(MetadataImage image, PartitionTransitions transitions, LeaderReturns returns, MoveBudget budget) {
        this.image = image;
        this.transitions = transitions;
        this.returns = returns;
        this.budget = budget;
    }

    /** False if there is more to do than one batch may change. */
    boolean run() {
        for (Resource resource : image.resourceIndex().colocated()) {
            for (int p = 0; p < resource.partitions(); p++) {
                if (transitions.isFull()) {
                    return false;
                }
                PartitionState state = transitions.now(resource.slotOf(p));
                PartitionState anchor = transitions.anchor(state);
                if (anchor != null && !state.isMoving() && !state.isHandingOver() && budget.admits(state)) {
                    follow(state, anchor);
                }
            }
        }
        return true;
    }

    private void follow(PartitionState state, PartitionState anchor) {
        List<Integer> held = Arrays.stream(state.replicas()).boxed().toList();
        List<Integer> wanted = Colocation.replicas(state, anchor, transitions.brokers());
        if (!mayMove(state, held)) {
            wanted = withMissing(held, wanted);
        }
        budget.planFor(wanted.equals(held) ? MovePriority.BALANCE : MovePriority.of(state, transitions.brokers()));
        if (wanted.equals(held)) {
            lead(state, anchor);
        } else if (wanted.size() == held.size() && held.containsAll(wanted)) {
            transitions.moves().reorder(state, wanted.stream().mapToInt(Integer::intValue).toArray());
            followed++;
        } else if (budget.hasRoom()) {
            move(state, held, wanted);
        }
    }

    /** What is suspected of harming its owners stays, but leaves a broker that is lost or is to have nothing; as without an anchor. */
    private boolean mayMove(PartitionState state, List<Integer> held) {
        BrokerIndex brokers = transitions.brokers();
        return (image.suspect(state.slot()).isEmpty()
                        && !transitions.handOvers().isBusyAndCannotBeAsked(state)
                        && brokers.recentFailures().leadFailures(state).brokers().isEmpty())
                || held.stream()
                        .anyMatch(id ->
                                BalanceRound.isLeaving(brokers, brokers.indexOf(id)) || brokers.isLost(state, id));
    }

    /** {@code held}, with as many of the other wanted ones as it lacks: what stays where it is may still have too few replicas. */
    private static List<Integer> withMissing(List<Integer> held, List<Integer> wanted) {
        Stream<Integer> others = wanted.stream().filter(id -> !held.contains(id));
        return Stream.concat(held.stream(), others.limit(Math.max(0, wanted.size() - held.size())))
                .toList();
    }

    private void lead(PartitionState state, PartitionState anchor) {
        int to = leaderOf(state, anchor);
        if (budget.hasRoom()
                && !transitions.handOvers().isBusyAndCannotBeAsked(state)
                && returns.mayReturn(state, to)
                && returns.begin(state, to)) {
            budget.take();
        }
    }

    /** Its leader is that of the anchor; where that cannot be, it is the preferred one. */
    static int leaderOf(PartitionState state, PartitionState anchor) {
        int leader = Colocation.leader(anchor);
        return state.hasReplica(leader) ? leader : state.replica(0);
    }

    private void move(PartitionState state, List<Integer> held, List<Integer> wanted) {
        BrokerIndex brokers = transitions.brokers();
        List<Integer> coming = new ArrayList<>(wanted);
        coming.removeAll(held);
        for (int id : held) {
            boolean isOnlyCopy = brokers.isLiveId(id) ? coming.isEmpty() && state.mayOnlyBeOn(id) : state.dependsOn(id);
            if (!wanted.contains(id) && isOnlyCopy) {
                return;
            }
        }
        if (!coming.stream().map(brokers::indexOf).allMatch(budget::accepts)) {
            return;
        }
        budget.take();
        followed++;
        coming.forEach(id -> brokers.addReplica(brokers.indexOf(id), 1));
        transitions.moves().start(state, inOneMove(held, wanted));
    }

    /** {@code wanted}, with some of the replicas that are to go if there would be too many on the way. */
    private static List<Integer> inOneMove(List<Integer> held, List<Integer> wanted) {
        List<Integer> next = new ArrayList<>(wanted);
        List<Integer> going = new ArrayList<>(held);
        going.removeAll(wanted);
        int room = PartitionState.MAX_REPLICAS_IN_A_MOVE - held.size();
        for (int i = 0; i < next.size(); i++) {
            if (!held.contains(next.get(i)) && --room < 0 && !going.isEmpty()) {
                next.set(i, going.remove(0));
            }
        }
        return next;
    }

    int followed() {
        return followed;
    }
}
