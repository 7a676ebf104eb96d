package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.FinalReplicas;
import io.muster.controller.placement.LeaderChoice;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Advances replica moves: add → ready → revoke → released → grant → drop. Each step is in the log, so a new controller continues from it. Not
 * thread-safe; lives for one decision.
 */
public final class MoveSteps {
    private final PartitionTransitions transitions;
    private final Grants grants;
    private final LeaderChoice choice;
    private final Neighbourhood neighbours;
    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final ChangeTally tally;

    MoveSteps(PartitionTransitions transitions, Grants grants, LeaderChoice choice, Neighbourhood neighbours) {
        this.transitions = transitions;
        this.grants = grants;
        this.choice = choice;
        this.neighbours = neighbours;
        this.image = transitions.image();
        this.brokers = transitions.brokers();
        this.tally = transitions.tally();
    }

    /** Records a new state after the next step of its move, if it is in one and the step can be taken. */
    void settle(PartitionState wanted) {
        PartitionState state = transitions.protect(wanted);
        if (!state.isMoving()
                || state.isHandingOver()
                || Blocker.blocksMoves(image, state)
                || Blocker.keepsReplicas(state)) {
            transitions.put(state);
            return;
        }
        PartitionState s = withoutLostTargets(state);
        boolean allReady = (s.addingMask() & ~s.readyMask()) == 0;
        if (!s.isMoving() || !allReady || waitsForCopies(s)) {
            transitions.put(s);
        } else if (grants.isParked(s)) {
            transitions.put(finish(s));
        } else if (s.leader() == NONE) {
            int next = grants.choose(s, NONE);
            transitions.put(
                    next == NONE ? s : finish(grants.give(s, s.edit(), next).build()));
        } else {
            transitions.put(finish(s));
        }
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
            tally.finished();
            PartitionEdit edit = s.edit();
            for (int id : s.brokersIn(s.addingMask())) {
                edit.adding(id, false);
            }
            return edit.replicas(FinalReplicas.of(s)).build();
        }
        int[] wanted = FinalReplicas.of(s);
        int besideAnchor = neighbours.leaderOfAnchor(s);
        int first = s.keeps(besideAnchor) ? besideAnchor : wanted.length > 0 ? wanted[0] : NONE;
        int next = grants.mayLead(s, first, s.leader()) && brokers.setbacks().trustsToLead(s, first)
                ? first
                : choice.ready(s, s.leader());
        if (next == NONE || s.isRemoving(next) || !transitions.handOvers().admit(s, next)) {
            return s;
        }
        grants.count(s.leader(), -1);
        return grants.revoke(s, s.edit(), next).build();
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
        return s.resource().stateKind() == StateKind.STATE_DURABLE
                && !brokers.isLost(s, id)
                && !brokers.broker(brokers.indexOf(id)).isHeld();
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
