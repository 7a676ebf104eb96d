package io.muster.controller.decide.balance;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.suspicion.Suspicions;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.BrokerUse;
import io.muster.controller.placement.ClusterPlan;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.RecentFailures;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.PinRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;

/**
 * One round of {@link Balance}: repair, then drains, then evenness, each stage with what the budget of moves leaves it. Not thread-safe.
 */
final class BalanceRound {
    private final MetadataImage image;
    private final Balance limits;
    private final long clockMs;
    private final boolean isHeld;
    private final boolean movesBusy;
    private final PartitionTransitions transitions;
    private final LeaderReturns returns;
    private final MoveBudget budget;

    /** A lost durable replica is being replaced. Moves for evenness would slow that down, and be undone if the original recovers. */
    private boolean isRepairing;

    private boolean hasLeftBusy;
    private int replaced;
    private int moved;
    private int reordered;
    private int added;
    private int followed;
    private final PolicyRound policies;
    private final MoveReview review;
    private final Throttle throttle;
    private final List<Record> cleared = new ArrayList<>();

    /** @param movesBusy whether evenness may choose partitions with a long guarded action */
    BalanceRound(MetadataImage image, Balance limits, DecisionContext context, boolean movesBusy) {
        this.movesBusy = movesBusy;
        this.image = image;
        this.limits = limits;
        this.isHeld = context.hold().isActive();
        this.transitions = new PartitionTransitions(image, context);
        this.policies = new PolicyRound(image, transitions);
        this.review = new MoveReview(image, transitions);
        this.throttle = limits.throttle().with(transitions.brokers().recentFailures());
        this.returns = new LeaderReturns(image, transitions, throttle);
        this.clockMs = context.clockMs();
        this.budget =
                new MoveBudget(image, transitions.brokers(), limits.movesInFlightMax(), limits.movesPerBrokerMax());
    }

    /** False if there is more to do than one batch may change. */
    boolean run() {
        boolean done = decide();
        budget.planFor(MovePriority.BALANCE);
        if (!budget.hasRoom() && transitions.handOvers().unseen() > 0) {
            transitions.evidence().owners().awaitRoom(PartitionState.NONE);
        }
        return done;
    }

    private boolean decide() {
        dropSuspicions();
        for (int unseen = transitions.handOvers().unseen(); unseen > 0; unseen--) {
            budget.take();
        }
        if (!goOn() || !transitions.grants().grantLeaderless(false) || !policies.pause() || !policies.drop()) {
            return false;
        }
        if (isHeld) {
            return true;
        }
        ClusterPlan plan = new ClusterPlan(image, transitions::now, transitions.brokers(), budget);
        review.redirect(plan, budget);
        budget.planFor(MovePriority.REPAIR);
        replace(plan);
        replaceFailed(plan);
        int replacements = plan.moves().size();
        isRepairing |=
                plan.moves().stream().anyMatch(move -> isLostDurableReplica(transitions.now(move.slot()), move.from()));
        policies.add(plan);
        budget.planFor(MovePriority.DRAIN);
        emptyLeaving(plan);
        leaveSuspects(plan);
        if (clockMs >= image.balancePausedUntilMs() && throttle.changesMax() > 0) {
            leaveUnmovable(plan);
            budget.within(throttle.changesMax(), throttle::of, () -> {
                returnLeaders(plan, leader -> true);
                leaveCancelled(plan);
                keepPinned(plan);
                if (throttle.plansEvenness() && !isRepairing && !isWorkSearchingForABroker()) {
                    leaveBusy(plan);
                    plan.even();
                }
            });
        }
        if (!apply(plan, replacements)) {
            return false;
        }
        ColocationRound colocated = new ColocationRound(image, transitions, returns, budget);
        boolean done = colocated.run();
        followed = colocated.followed();
        return done;
    }

    /**
     * What is suspected of harming its owners moves for that reason only. Moved for evenness, it could leave every owner but one
     * before that one has shown whether it fails too. But it leaves a broker that is to have nothing.
     */
    private void leaveSuspects(ClusterPlan plan) {
        for (Suspect suspect : image.suspects()) {
            plan.freeze(transitions.now(suspect.slot()));
        }
        for (int slot : transitions.brokers().recentFailures().leads().keySet()) {
            if (image.isUsed(slot)) {
                plan.freeze(transitions.now(slot));
            }
        }
    }

    /**
     * What an operator has placed stays there, but it leaves a broker that is to have nothing. What had to leave, because a broker was
     * lost, stopped or drained, returns.
     */
    private void keepPinned(ClusterPlan plan) {
        for (PinRecord pin : image.sets().pins()) {
            PartitionState state = transitions.now(pin.getSlot());
            if (!state.isMoving() && !state.isHandingOver()) {
                List<Integer> absent = new ArrayList<>(pin.getReplicasList());
                Arrays.stream(state.replicas()).forEach(id -> absent.remove((Integer) id));
                for (int id : state.replicas()) {
                    if (!absent.isEmpty() && !pin.getReplicasList().contains(id) && plan.hasRoom()) {
                        plan.place(state, id, absent.remove(0));
                    }
                }
            }
            plan.freeze(state);
        }
    }

    /** Evenness prefers the partitions that can be handed over now. */
    private void leaveBusy(ClusterPlan plan) {
        for (int slot : transitions.brokers().recentFailures().busy()) {
            hasLeftBusy |= !movesBusy && image.isUsed(slot) && plan.freeze(transitions.now(slot));
        }
    }

    /** True if only partitions with a long guarded action could still make the cluster more even. */
    boolean needsBusyPartitions() {
        return hasLeftBusy
                && isEmpty()
                && budget.hasRoom()
                && transitions.handOvers().unseen() == 0;
    }

    /** An anchor that left without its busy follower would be apart from it for as long as the action runs. */
    private void leaveUnmovable(ClusterPlan plan) {
        for (int slot : transitions.brokers().recentFailures().busy()) {
            if (image.isUsed(slot)) {
                PartitionState state = transitions.now(slot);
                PartitionState anchor = transitions.anchor(state);
                if (anchor != null || transitions.handOvers().isBusyAndCannotBeAsked(state)) {
                    plan.freeze(anchor == null ? state : anchor);
                }
            }
        }
    }

    /** The verdict on a cancelled replacement lasts until a sample finds its target gone. It would cancel a new move to that target too. */
    private void leaveCancelled(ClusterPlan plan) {
        transitions.brokers().recentFailures().stalls().forEach((id, stall) -> {
            if (stall == RecentFailures.Stall.CANCEL && image.isUsed(id.slot())) {
                plan.freeze(transitions.now(id.slot()));
            }
        });
    }

    private void dropSuspicions() {
        for (Suspect suspect : image.suspects()) {
            if (Suspicions.isStale(suspect, limits.parking(), clockMs)) {
                cleared.add(Suspicions.cleared(suspect.slot()));
            }
        }
    }

    /** The next step of every move that can take one. */
    private boolean goOn() {
        PrimitiveIterator.OfInt unsettled = image.sets().unsettled();
        while (unsettled.hasNext()) {
            if (transitions.isFull()) {
                return false;
            }
            int slot = unsettled.nextInt();
            transitions.settle(image.partitionAt(slot));
            review.review(slot);
            budget.count(transitions.now(slot));
            isRepairing |= isAdvancingRepair(transitions.now(slot));
        }
        return true;
    }

    /**
     * Failing work without state takes its load from broker to broker, and evenness would answer each step with copies. The wait ends with the
     * avoidance of the brokers that it has tried, so a partition that always fails does not stop balancing.
     */
    private boolean isWorkSearchingForABroker() {
        RecentFailures recentFailures = transitions.brokers().recentFailures();
        return recentFailures.leads().entrySet().stream()
                .anyMatch(failed -> image.isUsed(failed.getKey())
                        && image.partitionAt(failed.getKey()).resource().stateKind() != StateKind.STATE_DURABLE
                        && failed.getValue().brokers().stream().anyMatch(recentFailures::avoids));
    }

    private boolean isAdvancingRepair(PartitionState state) {
        return state.leader() != PartitionState.NONE
                && Arrays.stream(state.brokersIn(state.removingMask())).anyMatch(id -> isLostDurableReplica(state, id))
                && Arrays.stream(state.brokersIn(state.addingMask() & ~state.readyMask()))
                        .anyMatch(id -> transitions.brokers().recentFailures().stall(state, id) == null);
    }

    private boolean isLostDurableReplica(PartitionState state, int id) {
        return state.resource().stateKind() == StateKind.STATE_DURABLE
                && !(Blocker.runs(image, id) && state.isReady(id));
    }

    /** Replicas of brokers that stayed away get another broker; what only they can lead waits for them. */
    private void replace(ClusterPlan plan) {
        for (int b = 0; b < transitions.brokers().size(); b++) {
            int id = transitions.brokers().id(b);
            PrimitiveIterator.OfInt slots = image.work(id).iterator();
            while (!transitions.brokers().isLive(b) && slots.hasNext() && plan.hasRoom()) {
                PartitionState state = transitions.now(slots.nextInt());
                if (transitions.brokers().isAway(b, state.resource())
                        && !state.isHandingOver()
                        && state.hasReplica(id)
                        && !state.dependsOn(id)) {
                    plan.replace(state, id);
                }
            }
        }
    }

    /** Replicas that do not recover on a running broker get another one. */
    private void replaceFailed(ClusterPlan plan) {
        transitions.brokers().recentFailures().stalls().forEach((id, stall) -> {
            if (stall == RecentFailures.Stall.REPLACE && plan.hasRoom() && image.isUsed(id.slot())) {
                PartitionState state = transitions.now(id.slot());
                if (state.hasReplica(id.broker())
                        && !state.isReady(id.broker())
                        && state.leader() != PartitionState.NONE) {
                    plan.replace(state, id.broker());
                }
            }
        });
    }

    /** What a broker that gives everything away cannot give within the bands of evenness goes where it can. */
    private void emptyLeaving(ClusterPlan plan) {
        if (!image.operations().open().isEmpty()) {
            returnLeaders(plan, leader -> isLeaving(transitions.brokers().indexOf(leader)));
            plan.drain();
        }
        for (int b = 0; b < transitions.brokers().size(); b++) {
            if (isLeaving(b)) {
                int id = transitions.brokers().id(b);
                PrimitiveIterator.OfInt slots = image.work(id).iterator();
                while (slots.hasNext() && plan.hasRoom()) {
                    plan.replace(transitions.now(slots.nextInt()), id);
                }
            }
        }
    }

    private boolean isLeaving(int b) {
        return isLeaving(transitions.brokers(), b);
    }

    /** True if the broker lives and is to have nothing. */
    static boolean isLeaving(BrokerIndex brokers, int b) {
        return b >= 0 && brokers.use(b) == BrokerUse.LEAVING && brokers.isLive(b);
    }

    /** Leadership goes back to the preferred replica once that is ready. */
    private void returnLeaders(ClusterPlan plan, IntPredicate fromLeader) {
        PrimitiveIterator.OfInt slots = image.sets().notPreferred();
        while (slots.hasNext() && plan.hasRoom() && !transitions.isFull()) {
            PartitionState state = transitions.now(slots.nextInt());
            int preferred = state.replica(0);
            if (fromLeader.test(state.leader())
                    && !transitions.brokers().versions().keepsLeader(state.leader(), preferred)
                    && returns.mayReturn(state, preferred)
                    && plan.freeze(state)
                    && returns.begin(state, preferred)) {
                budget.take();
            }
        }
    }

    /**
     * Decides what was planned.
     *
     * @param replacements how many of the moves, the first ones, replace a replica
     * @return false if not all fits; the rest is planned again
     */
    private boolean apply(ClusterPlan plan, int replacements) {
        for (ClusterPlan.Reorder reorder : plan.reorders()) {
            if (transitions.isFull()) {
                return false;
            }
            PartitionState state = transitions.now(reorder.slot());
            int[] ids = reorder.replicas().stream().mapToInt(Integer::intValue).toArray();
            transitions.moves().reorder(state, ids);
            reordered++;
        }
        for (ClusterPlan.Move move : plan.moves()) {
            if (transitions.isFull()) {
                return false;
            }
            // The new replica takes the room that the plan has reserved.
            transitions.brokers().reserve(transitions.brokers().indexOf(move.to()), -1);
            transitions.moves().start(transitions.now(move.slot()), move.from(), move.to());
            if (move.from() == PartitionState.NONE) {
                added++;
            } else if (replaced < replacements) {
                replaced++;
            } else {
                moved++;
            }
        }
        return true;
    }

    boolean isEmpty() {
        return transitions.isEmpty() && cleared.isEmpty();
    }

    int size() {
        return transitions.size() + cleared.size();
    }

    List<Record> records() {
        List<Record> records = new ArrayList<>(transitions.records());
        records.addAll(cleared);
        return records;
    }

    Cause cause() {
        Attribution attribution = transitions.attribution();
        return attribution.cause(
                replaced > 0 ? CauseKind.REPLACEMENT : CauseKind.BALANCE,
                Decision.CONTROLLER,
                attribution.title("balance") + ": " + summary());
    }

    private String summary() {
        List<String> parts = new ArrayList<>();
        if (!review.summary().isEmpty()) {
            parts.add(review.summary());
        }
        add(parts, replaced, "replica", "replaced");
        add(parts, added, "replica", "added");
        add(parts, policies.dropped(), "replica", "dropped");
        add(parts, policies.paused(), "partition", "paused");
        add(parts, moved, "replica", "started to move");
        add(parts, transitions.tally().finishedMoves(), "move", "finished");
        add(parts, followed, "partition", "following their co-located partitions");
        add(parts, returns.count(), "leadership", "moving to the preferred broker");
        add(parts, transitions.tally().grants(), "partition", "given a leader");
        add(parts, reordered, "preferred leader", "changed");
        add(parts, cleared.size(), "partition", "no longer suspected");
        return Sentences.join(
                parts.isEmpty() ? "moves continued" : String.join(", ", parts),
                Sentences.join(transitions.tally().uncleanElections(), transitions.passedOver()));
    }

    private static void add(List<String> parts, int count, String noun, String what) {
        if (count > 0) {
            parts.add(Sentences.count(count, noun) + " " + what);
        }
    }
}
