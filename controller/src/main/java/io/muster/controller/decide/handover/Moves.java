package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Starts, redirects, cancels and finishes replica moves: add → ready → revoke → released → grant → drop. Each step is in the log, so a new
 * controller continues from it. Not thread-safe; lives for one decision.
 */
public final class Moves {
    private final PartitionTransitions transitions;
    private final Grants grants;
    private final MetadataImage image;
    private final BrokerIndex brokers;

    Moves(PartitionTransitions transitions) {
        this.transitions = transitions;
        this.grants = transitions.grants();
        this.image = transitions.image();
        this.brokers = transitions.brokers();
    }

    /** Starts to move a replica, or adds one if {@code source} is {@link PartitionState#NONE}. Returns false if the budget forbids it. */
    public boolean start(MoveBudget budget, PartitionState state, int source, int destination) {
        boolean isAllowed = budget.take(state, new int[] {source}, new int[] {destination});
        if (isAllowed) {
            startUnlimited(state, source, destination);
        }
        return isAllowed;
    }

    /** Reorders the replicas as {@code wanted}, or starts the move there. Returns false if the budget forbids it. */
    public boolean follow(MoveBudget budget, PartitionState state, List<Integer> wanted) {
        int[] sources = Arrays.stream(state.replicas())
                .filter(id -> !wanted.contains(id))
                .toArray();
        int[] destinations = wanted.stream()
                .mapToInt(id -> id)
                .filter(id -> !state.hasReplica(id))
                .toArray();
        // The replicas that would be too many during one move are left to the next.
        List<Integer> step = new ArrayList<>(wanted);
        int now = Math.min(destinations.length, PartitionState.MAX_REPLICAS_IN_A_MOVE - state.replicaCount());
        for (int i = now; i < destinations.length && i - now < sources.length; i++) {
            step.set(step.indexOf(destinations[i]), sources[i - now]);
        }
        if (sources.length + destinations.length > 0 && !budget.take(state, sources, destinations)) {
            return false;
        }
        Arrays.stream(destinations).forEach(id -> brokers.addReplica(brokers.indexOf(id), 1));
        startUnlimited(state, step);
        return true;
    }

    /** For a stop, which has its own pace, and for a move that already has its place in the budget. */
    public void startUnlimited(PartitionState state, int source, int destination) {
        PartitionEdit edit = state.edit().addReplica(destination);
        settle((source == NONE ? edit : edit.removing(source, true)).build());
    }

    /** Starts the move to the {@code wanted} brokers, preferred first. Each source stands where its destination is wanted. */
    void startUnlimited(PartitionState state, List<Integer> wanted) {
        Deque<Integer> sources = new ArrayDeque<>(state.replicaList());
        sources.removeAll(wanted);
        List<Integer> order = new ArrayList<>();
        for (int id : wanted) {
            if (state.hasReplica(id) || !sources.isEmpty()) {
                order.add(state.hasReplica(id) ? id : sources.removeFirst());
            }
        }
        order.addAll(sources);
        PartitionEdit edit =
                state.edit().replicas(order.stream().mapToInt(Integer::intValue).toArray());
        order.stream().filter(id -> !wanted.contains(id)).forEach(id -> edit.removing(id, true));
        wanted.stream().filter(id -> !state.hasReplica(id)).forEach(edit::addReplica);
        settle(edit.build());
    }

    /** Gives a move another destination. Returns false if the budget forbids it. */
    public boolean redirect(MoveBudget budget, PartitionState state, int target, int destination) {
        boolean isAllowed = budget.take(state, new int[0], new int[] {destination});
        if (isAllowed) {
            settle(state.edit().dropReplica(target).addReplica(destination).build());
        }
        return isAllowed;
    }

    /** Lets the source of a move stay. The new replica replaces {@code instead}, or none if that is {@link PartitionState#NONE}. */
    public void keepSource(PartitionState state, int source, int instead) {
        PartitionEdit edit = state.edit().removing(source, false);
        settle((instead == NONE ? edit : edit.removing(instead, true)).build());
    }

    /** Makes a target an ordinary replica, which leaves in place of {@code source} unless that is {@link PartitionState#NONE}. */
    public void reverse(PartitionState state, int target, int source) {
        PartitionEdit edit = state.edit().adding(target, false);
        transitions.put((source == NONE ? edit : edit.removing(source, false).removing(target, true)).build());
    }

    /** Changes the order of the replicas. The first is the preferred leader. */
    public void reorder(PartitionState state, int[] replicas) {
        transitions.put(state.edit().replicas(replicas).build());
    }

    /** Drops a replica at once. Returns false if too few confirmed copies would remain. */
    public boolean drop(PartitionState state, int id) {
        PartitionState smaller = state.edit().dropReplica(id).build();
        boolean isAllowed = transitions.allowsDrops(state, smaller);
        if (isAllowed) {
            transitions.put(smaller);
        }
        return isAllowed;
    }

    /** Puts a replica on another broker at once. Only for a stateless partition without an owner. */
    public void relocate(PartitionState state, int from, int to) {
        int[] replicas =
                Arrays.stream(state.replicas()).map(id -> id == from ? to : id).toArray();
        transitions.put(state.edit().replicas(replicas).build());
    }

    /** Records a new state after the next step of its move, if it is in one and the step can be taken. */
    public void settle(PartitionState wanted) {
        PartitionState state = transitions.protect(wanted);
        if (!state.isMoving()
                || state.isHandingOver()
                || Blocker.blocksMoves(image, state)
                || Blocker.keepsReplicas(state)) {
            transitions.put(state);
            return;
        }
        PartitionState s = withoutLostTargets(state);
        if (!s.isMoving() || waitsForTargets(s) || waitsForCopies(s)) {
            transitions.put(s);
        } else if (s.leader() == NONE && !grants.isParked(s)) {
            int next = transitions.elections().successor(s, NONE);
            transitions.put(
                    next == NONE ? s : finish(grants.give(s, s.edit(), next).build()));
        } else {
            transitions.put(finish(s));
        }
    }

    /** Without a leader, a replica stays ready while its broker is fenced. */
    private boolean waitsForTargets(PartitionState s) {
        return (s.addingMask() & ~s.readyMask()) != 0
                || (s.leader() == NONE
                        && !Arrays.stream(s.brokersIn(s.addingMask())).allMatch(id -> Blocker.runs(image, id)));
    }

    /** True if the end of the move would leave too few confirmed copies. */
    private boolean waitsForCopies(PartitionState s) {
        return s.removingMask() != 0
                && s.finalReplicaCount() > 0
                && !transitions.allowsDrops(
                        s, s.edit().replicas(FinalReplicas.of(s)).build());
    }

    /** Drops what is to be removed; if the leader is to be removed, takes leadership from it first. */
    private PartitionState finish(PartitionState s) {
        if (!s.isRemoving(s.leader())) {
            transitions.tally().finished();
            PartitionEdit edit = s.edit();
            for (int id : s.brokersIn(s.addingMask())) {
                edit.adding(id, false);
            }
            return edit.replicas(FinalReplicas.of(s)).build();
        }
        if (keepsElection(s) && !withLeaderStaying(s).isRemoving(s.leader())) {
            return finish(withLeaderStaying(s));
        }
        int next = transitions.elections().afterMove(s);
        if (next != NONE && s.isRemoving(next)) {
            // Only a last resort stays, such as a cordoned broker. It may lead once the other sources are dropped.
            PartitionState trimmed = withOnlyLeaderLeaving(s);
            return transitions.elections().afterMove(trimmed) == NONE ? s : finish(trimmed);
        }
        if (next == NONE || !transitions.handOvers().admit(s, next)) {
            return s;
        }
        grants.count(s.leader(), -1);
        return grants.revoke(s, s.edit(), next).build();
    }

    /** True if the leader has entered the election, and no stop, drain or pin sends it away. It may have been elected during the move. */
    private boolean keepsElection(PartitionState s) {
        int owner = s.leader();
        return brokers.isLiveId(owner)
                && brokers.broker(brokers.indexOf(owner)).isCandidate(s.resource())
                && PlannedHandOvers.mayKeepWork(image, owner)
                && (!image.sets().isPinned(s.slot())
                        || image.sets().pinnedBrokers(s.slot()).contains(owner));
    }

    private static PartitionState withOnlyLeaderLeaving(PartitionState s) {
        PartitionEdit edit = s.edit();
        Arrays.stream(s.brokersIn(s.addingMask())).forEach(id -> edit.adding(id, false));
        return edit.replicas(IntStream.concat(IntStream.of(FinalReplicas.of(s)), IntStream.of(s.leader()))
                        .toArray())
                .build();
    }

    /**
     * The partition as it was before its move, if none of the new replicas is ready and an old one is left. Otherwise the move cannot be
     * cancelled, and {@code state} is returned.
     */
    static PartitionState cancelled(PartitionState state) {
        int[] adding = state.brokersIn(state.addingMask());
        boolean waitsForAll = adding.length > 0 && (state.addingMask() & state.readyMask()) == 0;
        if (!waitsForAll || adding.length == state.replicaCount() || state.isHandingOver()) {
            return state;
        }
        PartitionEdit edit = state.edit();
        for (int id : state.brokersIn(state.removingMask())) {
            edit.removing(id, false);
        }
        for (int id : adding) {
            edit.dropReplica(id);
        }
        return edit.build();
    }

    /** Cancels the addition of a replica that is not complete. */
    public void cancelTarget(PartitionState s, int target) {
        settle(withoutTargets(s, id -> id == target));
    }

    /** Cancels the part of a move that would remove the leader's replica, if that is possible. */
    PartitionState withLeaderStaying(PartitionState s) {
        int[] targets = s.brokersIn(s.addingMask());
        return s.isRemoving(s.leader()) && targets.length > 0 ? withoutTargets(s, id -> id == targets[0]) : s;
    }

    PartitionState withoutLostTargets(PartitionState s) {
        return withoutTargets(s, id -> !brokers.isLiveId(id) && !isExpectedBack(s, id));
    }

    /** A partial copy of durable data is kept for the replacement delay, unless an operator has fenced its broker. */
    private boolean isExpectedBack(PartitionState s, int id) {
        return s.resource().isDurable()
                && !brokers.isLost(s, id)
                && !brokers.broker(brokers.indexOf(id)).isFencedByOperator();
    }

    /** The cancelled replicas are not added, unless they have the last copy. For each, one that was to make room stays. */
    private PartitionState withoutTargets(PartitionState s, IntPredicate isCancelled) {
        PartitionEdit edit = s.edit();
        List<Integer> staying = new ArrayList<>();
        for (int id : s.brokersIn(s.removingMask())) {
            staying.add(brokers.isLiveId(id) ? 0 : staying.size(), id);
        }
        if (staying.remove((Integer) s.leader())) {
            staying.add(0, s.leader()); // it need not hand over
        }
        int left = s.replicaCount();
        for (int id : s.brokersIn(s.addingMask())) {
            if (!isCancelled.test(id)
                    || s.leader() == id
                    || s.dependsOn(id)
                    || left == 1
                    || !transitions.allowsDrops(s, s.edit().dropReplica(id).build())) {
                continue;
            }
            left--;
            if (!staying.isEmpty()) {
                edit.removing(staying.remove(0), false);
            }
            edit.dropReplica(id);
        }
        return left < s.replicaCount() ? edit.build() : s;
    }
}
