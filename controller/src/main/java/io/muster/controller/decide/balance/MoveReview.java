package io.muster.controller.decide.balance;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.ClusterPlan;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.controller.placement.rules.RecentFailures.Stall;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Cancels, redirects or repurposes moves in progress, as part of one {@link BalanceRound}. Not thread-safe.
 *
 * <p>A repair or a drain gets another target, and a balance move is cancelled, if {@code prepare} keeps throwing for 10 s or misses its
 * timeout, or a follower does not advance for 30 s. A target that is fenced is replaced at once for stateless work. For durable data it
 * has the replacement delay, and at most 30 s in a repair or a drain. A copy that has not started may be queued, so the progress of other
 * copies on its broker counts for it. A move without another target keeps retrying.
 */
final class MoveReview {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final BrokerIndex brokers;
    private final List<ReplicaId> stalled = new ArrayList<>();
    private final Set<Integer> abandonedTargets = new TreeSet<>();
    private int cancelled;
    private int redirected;

    MoveReview(MetadataImage image, PartitionTransitions transitions) {
        this.image = image;
        this.transitions = transitions;
        this.brokers = transitions.brokers();
    }

    void review(int slot) {
        PartitionState state = transitions.now(slot);
        if (!state.isMoving()
                || state.isHandingOver()
                || Blocker.of(image, state) != Blocker.NONE
                || Blocker.keepsReplicas(state)) {
            return;
        }
        repairInstead(state);
        for (int target : state.brokersIn(state.addingMask())) {
            PartitionState now = transitions.now(slot);
            if (now.isAdding(target) && now.isComplete(target)) {
                reviewCopied(now, target);
            } else if (now.isAdding(target) && now.replicaCount() > 1) {
                review(now, target);
            }
        }
        extendIfShort(transitions.now(slot));
    }

    /**
     * An eligible target has all acknowledged writes, so it is not redirected. If it stalls, it becomes an ordinary replica,
     * and leaves in place of a source once enough other copies are ready.
     */
    private void reviewCopied(PartitionState state, int target) {
        if (!state.isReady(target) && brokers.recentFailures().stall(state, target) == Stall.REDIRECT) {
            int source = Arrays.stream(state.brokersIn(state.removingMask()))
                    .filter(id -> !brokers.isLost(state, id))
                    .boxed()
                    .max(Comparator.comparing(state::isReady).thenComparing(brokers::isLiveId))
                    .orElse(PartitionState.NONE);
            transitions.moves().reverse(state, target, source);
        }
    }

    /** A move cannot end below the minimum of ready replicas. If its copies are done, it must replace the next lost replica too. */
    private void extendIfShort(PartitionState state) {
        if (state.isMoving()
                && state.isBelowMinReady()
                && (state.addingMask() & ~state.readyMask()) == 0
                && state.replicaCount() < PartitionState.MAX_REPLICAS_IN_A_MOVE) {
            lostReplica(state).ifPresent(id -> stalled.add(new ReplicaId(state.slot(), id)));
        }
    }

    private OptionalInt lostReplica(PartitionState state) {
        return Arrays.stream(state.replicas())
                .filter(id -> state.keeps(id) && !state.isAdding(id) && !state.isReady(id) && isLost(state, id))
                .findFirst();
    }

    /** A replica that its broker cannot run never catches up, so a move cannot end if the minimum needs that one. */
    private boolean isLost(PartitionState state, int id) {
        IntPredicate handles = each -> brokers.indexOf(each) < 0 || brokers.handlesById(each, state.resource());
        return brokers.isLost(state, id)
                || (!state.isReady(id)
                        && !handles.test(id)
                        && Blocker.runs(image, id)
                        && Arrays.stream(FinalReplicas.of(state))
                                        .filter(handles)
                                        .count()
                                < state.resource().minReady());
    }

    /**
     * A partition has one move at a time. If it loses a replica meanwhile, the new replica replaces that one instead, and the running one
     * moves later. Likewise, the running one stays if the replica count was raised.
     */
    private void repairInstead(PartitionState state) {
        OptionalInt running = Arrays.stream(state.brokersIn(state.removingMask()))
                .filter(id -> Blocker.runs(image, id) && !isLost(state, id))
                .findFirst();
        if (running.isEmpty()) {
            return;
        }
        OptionalInt lost = lostReplica(state);
        if (state.finalReplicaCount() < state.resource().replicationFactor()) {
            transitions.moves().keepSource(state, running.getAsInt(), PartitionState.NONE);
        } else if (lost.isPresent()) {
            transitions.moves().keepSource(state, running.getAsInt(), lost.getAsInt());
        }
    }

    private void review(PartitionState state, int target) {
        Stall stall = brokers.recentFailures().stall(state, target);
        boolean isOptional = MovePriority.of(state, brokers) == MovePriority.BALANCE;
        if (brokers.isLeaving(target)
                || brokers.successor(target) != PartitionState.NONE
                || (stall == Stall.CANCEL && isOptional && mayStay(state, target))) {
            cancel(state, target);
        } else if (stall == Stall.REDIRECT) {
            if (isOptional) {
                cancel(state, target);
            } else {
                stalled.add(new ReplicaId(state.slot(), target));
            }
        }
    }

    /** False if the partition would have to move anyway, because it is pinned to the target or its anchor has left. */
    private boolean mayStay(PartitionState state, int target) {
        PartitionState anchor = transitions.anchor(state);
        int[] sources = state.brokersIn(state.removingMask());
        return !image.sets().pinnedBrokers(state.slot()).contains(target)
                && (anchor == null || Arrays.stream(sources).allMatch(anchor::keeps));
    }

    private void cancel(PartitionState state, int target) {
        transitions.moves().cancelTarget(state, target);
        abandonedTargets.add(target);
        cancelled++;
    }

    /** Gives stalled repairs and drains another target. One that has no alternative keeps trying. */
    void redirect(Supplier<ClusterPlan> plan, MoveBudget budget) {
        // Anchors go first, so that their co-located partitions can follow.
        stalled.sort(Comparator.comparing(id -> transitions.anchor(transitions.now(id.slot())) != null));
        for (ReplicaId id : stalled) {
            PartitionState state = transitions.now(id.slot());
            budget.planFor(MovePriority.of(state, brokers));
            if (!transitions.isFull() && state.keeps(id.broker()) && !state.isReady(id.broker())) {
                redirect(state, id.broker(), plan.get(), budget);
            }
        }
    }

    private void redirect(PartitionState state, int from, ClusterPlan plan, MoveBudget budget) {
        boolean isTarget = state.isAdding(from);
        if (isTarget && (!budget.hasRoom() || state.isComplete(from))) {
            return;
        }
        PartitionState anchor = transitions.anchor(state);
        int next = anchor == null ? plan.redirect(state, from) : Colocation.redirect(state, from, anchor, brokers);
        if (next == PartitionState.NONE) {
            return;
        }
        if (!isTarget) { // the move already has its place in the budget
            transitions.moves().startUnlimited(state, from, next);
        } else if (transitions.moves().redirect(budget, state, from, next)) {
            abandonedTargets.add(from);
            redirected++;
            int source = transitions.elections().otherCopySource(transitions.now(state.slot()));
            if (source != PartitionState.NONE) {
                transitions.grants().revoke(transitions.now(state.slot()), source);
            }
        }
    }

    /** For the history; empty if no move has lost its target. */
    String summary() {
        if (abandonedTargets.isEmpty()) {
            return "";
        }
        String outcome = redirected == 0 ? "cancelled" : cancelled == 0 ? "redirected" : "cancelled or redirected";
        return Sentences.count(cancelled + redirected, "move") + " to "
                + Sentences.brokers(List.copyOf(abandonedTargets)) + " " + outcome;
    }
}
