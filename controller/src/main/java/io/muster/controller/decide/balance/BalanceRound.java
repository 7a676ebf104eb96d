package io.muster.controller.decide.balance;

import static io.muster.controller.decide.Sentences.addCount;
import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Need.Purpose;
import io.muster.controller.decide.need.Needs;
import io.muster.controller.decide.suspicion.Suspicions;
import io.muster.controller.placement.ClusterPlan;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.PinRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * One round of {@link Balance}. It meets the {@link Need}s of partitions by urgency, and then evens out the load, each stage with the budget
 * that is left. Only a stage that starts moves reads every partition. Not thread-safe.
 */
final class BalanceRound implements ClusterPlan.Proposals {
    private final MetadataImage image;
    private final DecisionContext context;
    private final PartitionTransitions transitions;
    private final BrokerIndex brokers;
    private final Needs needs;
    private final Throttle throttle;
    private final MoveBudget budget;
    private final MoveReview review;
    private final SurplusReplicas surplus;
    private final UnhandledReplicas unhandled;
    private final DormantReplicas dormant;
    private final LeaderReturns returns;
    private final boolean movesBusy;
    private final List<Record> cleared = new ArrayList<>();
    private @Nullable ClusterPlan plan;
    /** A lost durable replica is being replaced. Moves for evenness would slow that down, and be undone if the original recovers. */
    private boolean isRepairing;

    private boolean hasLeftBusy;
    private int paused;
    private int replaced;
    private int added;
    private int moved;
    private int followed;
    private int reordered;

    /** @param movesBusy whether evenness may choose partitions with a long guarded action */
    BalanceRound(MetadataImage image, Balance balance, DecisionContext context, boolean movesBusy) {
        this.image = image;
        this.context = context;
        this.movesBusy = movesBusy;
        this.transitions = new PartitionTransitions(image, context);
        this.brokers = transitions.brokers();
        this.needs = transitions.needs();
        this.throttle = balance.throttle().with(brokers.recentFailures());
        this.budget = new MoveBudget(image, brokers, context.limits());
        this.review = new MoveReview(image, transitions);
        this.surplus = new SurplusReplicas(image, transitions);
        this.unhandled = new UnhandledReplicas(image, transitions);
        this.dormant = new DormantReplicas(image, transitions);
        this.returns = new LeaderReturns(image, transitions, throttle);
        for (Suspect suspect : image.suspects()) {
            if (Suspicions.isStale(suspect, balance.parking(), context.clockMs())) {
                cleared.add(Suspicions.cleared(suspect.slot()));
            }
        }
    }

    /** Returns false if the batch is full, so that there may be more to do. */
    boolean run() {
        int unseen = transitions.handOvers().unseen();
        for (int i = 0; i < unseen; i++) {
            budget.take();
        }
        continueMoves();
        transitions.grants().grantLeaderless(false);
        paused = transitions.grants().parkPaused();
        if (surplus.drop() && !transitions.isFull() && !context.hold().isActive()) {
            if (throttle.startsMoves()) {
                meetAllNeeds();
            } else if (context.limits().limitsHandOvers() && isMostlyHeldByHandOvers()) {
                transitions.evidence().owners().awaitBudget();
            } else {
                returnFromLeaving();
                withinThrottle(this::returnToPreferred);
            }
        }
        budget.planFor(MovePriority.BALANCE);
        // Brokers report during a round, so those that held the budget may have ended by now.
        if (!budget.hasRoom() && (unseen > 0 || transitions.handOvers().unseen() > 0)) {
            transitions.evidence().owners().awaitBudget();
        }
        return !transitions.isFull();
    }

    /** Refilling each place as soon as it is free would cost two commits for every few hand-overs. */
    private boolean isMostlyHeldByHandOvers() {
        int held = transitions.handOvers().unseen();
        for (int b = 0; b < brokers.size(); b++) {
            held += image.work(brokers.id(b)).releasingCount();
        }
        return budget.room() < Math.min(held, budget.limit() / 2);
    }

    private void continueMoves() {
        PrimitiveIterator.OfInt unsettled = image.sets().unsettled();
        while (unsettled.hasNext() && !transitions.isFull()) {
            int slot = unsettled.nextInt();
            transitions.moves().settle(image.partitionAt(slot));
            review.review(slot);
            budget.count(transitions.now(slot));
            isRepairing |= isAdvancingRepair(transitions.now(slot));
        }
    }

    private void meetAllNeeds() {
        unhandled.takeAll();
        dormant.relocateAll();
        followAnchors(this::isLeftBehind, false);
        repair();
        evacuate();
        followAnchors(state -> true, false);
        withinThrottle(this::rebalance);
        followAnchors(state -> true, true); // only now is it known which anchors stay in a crowded rack
    }

    private void withinThrottle(Runnable optional) {
        if (throttle.changesMax() > 0) {
            budget.within(throttle.changesMax(), throttle::of, optional);
        }
    }

    private void repair() {
        review.redirect(this::plan, budget);
        budget.planFor(MovePriority.REPAIR);
        for (int b = 0; b < brokers.size(); b++) {
            int index = b;
            if (!brokers.isLive(b)
                    && image.resourcesOn(brokers.id(b)).stream().anyMatch(each -> brokers.isAway(index, each))) {
                meet(Purpose.REPAIR, image.work(brokers.id(b)).iterator());
            }
        }
        meet(
                Purpose.REPAIR,
                brokers.recentFailures().stalls().keySet().stream()
                        .mapToInt(ReplicaId::slot)
                        .filter(image::isUsed)
                        .iterator());
        meet(Purpose.REPAIR, image.sets().wrongSize());
    }

    /** Returns the ids of the leaving brokers. */
    private int[] returnFromLeaving() {
        int[] leaving = IntStream.range(0, brokers.size())
                .map(brokers::id)
                .filter(brokers::isLeaving)
                .toArray();
        budget.planFor(MovePriority.DRAIN);
        if (leaving.length > 0) {
            returns.returnFrom(brokers::isLeaving, budget);
        }
        return leaving;
    }

    /** The moves to a named successor are started by its operation. */
    private void evacuate() {
        int[] leaving = returnFromLeaving();
        if (leaving.length > 0 && hasRoom()) {
            freeze(returns.handled());
            plan().drain();
            Arrays.stream(leaving)
                    .forEach(id -> meet(Purpose.EVACUATE, image.work(id).iterator()));
        }
    }

    private void meet(Purpose purpose, PrimitiveIterator.OfInt slots) {
        while (slots.hasNext() && hasRoom()) {
            PartitionState state = transitions.now(slots.nextInt());
            if (transitions.anchor(state) == null) {
                needs.all(purpose, state)
                        .filter(need -> need.canProceed() && (need.destination() == NONE || purpose == Purpose.PIN))
                        .forEach(need -> plan().move(
                                        state,
                                        need.source(),
                                        need.destination() != NONE
                                                ? need.destination()
                                                : transitions.elections().nextInQueue(state)));
            }
        }
    }

    /** Co-located partitions meet all their needs here, each with its own priority. */
    private void followAnchors(Predicate<PartitionState> isSelected, boolean mayCrowdRack) {
        for (Resource resource : image.resourceIndex().colocated()) {
            for (int p = 0; p < resource.partitions() && !transitions.isFull(); p++) {
                PartitionState state = transitions.now(resource.slotOf(p));
                if (!isSelected.test(state) || transitions.anchor(state) == null) {
                    continue;
                }
                Need need = needs.of(Purpose.COLOCATION, state);
                if (need != null && need.canProceed()) {
                    List<Integer> wanted = needs.colocatedReplicas(state);
                    budget.planFor(MovePriority.of(state, brokers));
                    boolean mayMove = mayCrowdRack || !brokers.crowdsRack(state, wanted);
                    followed += mayMove && transitions.moves().follow(budget, state, wanted) ? 1 : 0;
                } else {
                    budget.planFor(MovePriority.BALANCE);
                    returns.start(state, budget);
                }
            }
        }
    }

    /** True if its anchor has already left a lost or leaving broker. Further anchors must not take all of that broker's budget first. */
    private boolean isLeftBehind(PartitionState state) {
        PartitionState anchor = transitions.anchor(state);
        return anchor != null
                && Arrays.stream(state.replicas())
                        .anyMatch(id -> (brokers.isLost(state, id) || brokers.isLeaving(id)) && !anchor.keeps(id));
    }

    private void returnToPreferred() {
        if (!needs.isBalancePaused()) {
            brokers.recentFailures().retries().forEach(this::retry);
            returns.returnFrom(leader -> true, budget);
        }
    }

    /** Hands a partition to a broker that has never served its resource. If it has no replica, one moves there first. */
    private void retry(int slot, int broker) {
        if (!image.isUsed(slot) || transitions.isFull()) {
            return;
        }
        PartitionState state = transitions.now(slot);
        if (state.hasReplica(broker)) {
            returns.start(state, budget);
        } else if (state.leader() != NONE
                && !state.isMoving()
                && RecentFailures.mayMoveForRetry(image, state) // the broker may have had a replica when it was chosen
                && brokers.mayHost(brokers.indexOf(broker), state.resource())) {
            retrySource(state, broker).ifPresent(source -> move(slot, source, broker));
        }
    }

    /** The replica that makes room for {@code broker} without crowding a rack; a standby if possible. */
    private Optional<Integer> retrySource(PartitionState state, int broker) {
        List<Integer> held = state.replicaList();
        return held.stream()
                .filter(source -> !brokers.crowdsRack(
                        state,
                        held.stream().map(id -> id.equals(source) ? broker : id).toList()))
                .min(Comparator.comparing(source -> source == state.leader()));
    }

    private void rebalance() {
        returnToPreferred();
        // Preferred leaders change without a budget, which moves leaderships off a drained broker first.
        if (plan == null && !hasRoom()) {
            return;
        }
        freeze(returns.handled());
        meet(
                Purpose.PIN,
                StreamSupport.stream(image.sets().pins().spliterator(), false)
                        .mapToInt(PinRecord::getSlot)
                        .iterator());
        if (isRepairing || isWorkSearchingForABroker()) {
            return;
        }
        freeze(needs.immovable().keySet().stream().mapToInt(slot -> slot));
        // Partitions that can be handed over now are preferred.
        for (int slot : movesBusy ? Set.<Integer>of() : brokers.recentFailures().busy()) {
            hasLeftBusy |= image.isUsed(slot) && plan().postpone(transitions.now(slot));
        }
        plan().conform();
        if (!needs.isBalancePaused()) {
            plan().even();
        }
    }

    /** Keeps these slots out of the plan. */
    private void freeze(IntStream slots) {
        slots.filter(image::isUsed).forEach(slot -> plan().freeze(transitions.now(slot)));
    }

    private ClusterPlan plan() {
        if (plan == null) {
            plan = new ClusterPlan(image, transitions::now, brokers, budget, this);
        }
        return plan;
    }

    @Override
    public boolean hasRoom() {
        return budget.hasRoom() && !transitions.isFull();
    }

    @Override
    public boolean move(int slot, int source, int destination) {
        PartitionState state = transitions.now(slot);
        if (!transitions.moves().start(budget, state, source, destination)) {
            return false;
        }
        if (source == NONE) {
            added++;
        } else if (brokers.isLost(state, source)) {
            replaced++;
            isRepairing |= isLostDurableReplica(state, source);
        } else {
            moved++;
        }
        return true;
    }

    @Override
    public void reorder(int slot, int[] replicas) {
        if (!transitions.isFull()) {
            transitions.moves().reorder(transitions.now(slot), replicas);
            reordered++;
        }
    }

    /** True if only partitions with a long guarded action could still make the cluster more even. */
    boolean needsBusyPartitions() {
        return hasLeftBusy
                && size() == 0
                && budget.hasRoom()
                && transitions.handOvers().unseen() == 0;
    }

    /**
     * A failing stateless partition takes its load from broker to broker, and evenness would answer each step with copies. The wait ends
     * with the avoidance of the brokers that it has tried, so a partition that always fails does not stop balancing.
     */
    private boolean isWorkSearchingForABroker() {
        RecentFailures failures = brokers.recentFailures();
        return failures.leads().entrySet().stream()
                .anyMatch(failed -> image.isUsed(failed.getKey())
                        && !image.partitionAt(failed.getKey()).resource().isDurable()
                        && failed.getValue().brokers().stream().anyMatch(failures::avoids));
    }

    private boolean isAdvancingRepair(PartitionState state) {
        return state.leader() != NONE
                && Arrays.stream(state.brokersIn(state.removingMask())).anyMatch(id -> isLostDurableReplica(state, id))
                && Arrays.stream(state.brokersIn(state.addingMask() & ~state.readyMask()))
                        .anyMatch(id -> brokers.recentFailures().stall(state, id) == null);
    }

    private boolean isLostDurableReplica(PartitionState state, int id) {
        return state.resource().isDurable() && !(Blocker.runs(image, id) && state.isReady(id));
    }

    int size() {
        return transitions.size() + cleared.size();
    }

    List<Record> records() {
        return Stream.concat(transitions.records().stream(), cleared.stream()).toList();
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
        addCount(parts, replaced, "replica", "replaced");
        addCount(parts, added, "replica", "added");
        addCount(parts, surplus.dropped(), "replica", "dropped");
        addCount(parts, unhandled.taken(), "partition", "taken from brokers that cannot run them");
        addCount(parts, dormant.relocated(), "dormant replica", "relocated");
        addCount(parts, paused, "partition", "paused");
        addCount(parts, moved, "replica", "started to move");
        addCount(parts, transitions.tally().finishedMoves(), "move", "finished");
        addCount(parts, followed, "partition", "following their co-located partitions");
        addCount(parts, returns.count(), "leadership", "moving to the preferred broker");
        addCount(parts, transitions.tally().grants(), "partition", "given a leader");
        addCount(parts, reordered, "preferred leader", "changed");
        addCount(parts, cleared.size(), "partition", "no longer suspected");
        return Sentences.join(
                parts.isEmpty() ? "moves continued" : String.join(", ", parts),
                Sentences.join(transitions.tally().uncleanElections(), transitions.passedOver()));
    }
}
