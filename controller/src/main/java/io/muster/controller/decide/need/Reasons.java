package io.muster.controller.decide.need;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.need.Need.Purpose;
import io.muster.controller.decide.need.Need.Wait;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Neighbours;
import io.muster.controller.placement.rules.Question;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Says why the needs of one partition have not been met. It asks the rules and the budget that a decision would ask. Not thread-safe. */
public final class Reasons {
    public static final String AVOIDED =
            "is avoided for some minutes, or until it restarts, because work has failed on it";

    public static final String STAYS_WITH_OWNER =
            "an election stays with its owner until that leaves it, stops or fails, or an operator moves it";

    /** The most brokers whose objections are listed. */
    private static final int NAMED = 5;

    /** @param clause for operators */
    public record Reason(Wait waitsFor, String clause) {}

    private final MetadataImage image;
    private final DecisionContext context;
    private final PartitionState state;
    private final BrokerIndex brokers;
    private final Needs needs;

    public Reasons(MetadataImage image, DecisionContext context, PartitionState state) {
        this.image = image;
        this.context = context;
        this.state = state;
        this.brokers = context.brokers(image);
        this.needs = new Needs(context, brokers, new Neighbours(image, image::partitionAt));
    }

    public Needs needs() {
        return needs;
    }

    /** For a change of the replicas. */
    public Reason of(Need need) {
        if (!need.canProceed() || need.purpose() == Purpose.SURPLUS) {
            return reason(need, need.canProceed() ? Wait.CONFIRMATION : need.waitsFor());
        }
        List<Integer> destinations = new ArrayList<>();
        if (need.destination() != NONE) {
            destinations.add(need.destination());
        } else if (Colocation.anchor(image, state) != null) {
            Need follow = needs.of(Purpose.COLOCATION, state);
            if (follow == null ? brokers.hasDestination(state) : !follow.canProceed()) {
                return reason(need, follow == null ? Wait.ANCHOR : follow.waitsFor());
            }
            needs.colocatedReplicas(state).stream()
                    .filter(id -> !state.hasReplica(id))
                    .forEach(destinations::add);
        }
        if (destinations.isEmpty() && need.purpose() != Purpose.COLOCATION) {
            ReplicaPlacement placement = new ReplicaPlacement(image, brokers, state);
            List<String> objections = new ArrayList<>();
            for (Broker broker : image.brokers()) {
                String objection = objection(placement, need, broker.id());
                if (objection.isEmpty()) {
                    destinations.add(broker.id());
                } else if (broker.id() != need.source() && objections.size() < NAMED) {
                    objections.add(objection);
                }
            }
            if (destinations.isEmpty()) {
                String clause = objections.isEmpty() ? "there is no other broker" : String.join("; ", objections);
                return new Reason(Wait.NO_DESTINATION, clause);
            }
        }
        MoveBudget budget = MoveBudget.left(image, brokers, context.limits());
        budget.planFor(MovePriority.of(state, brokers));
        boolean isRequired = need.purpose() == Purpose.REPAIR || need.purpose() == Purpose.EVACUATE;
        boolean isLastResort = isRequired && destinations.stream().allMatch(brokers.recentFailures()::avoids);
        destinations.removeIf(id -> !isLastResort && brokers.recentFailures().avoids(id));
        int[] ids = destinations.stream().mapToInt(id -> id).toArray();
        boolean isAllowed =
                budget.hasRoom() && budget.admits(state) && budget.allows(state, new int[] {need.source()}, ids);
        boolean hasBacklog = isRequired && image.work(need.source()).replicas() > budget.limit();
        return reason(need, isAllowed && !hasBacklog ? Wait.NOTHING : Wait.MOVE_LIMIT);
    }

    private String objection(ReplicaPlacement placement, Need need, int id) {
        boolean isOptional = need.purpose() == Purpose.POLICY;
        PartitionState apart = Separation.other(image, state);
        if (isOptional && apart != null && apart.keeps(id) && !brokers.isMisplaced(need.source(), state.resource())) {
            return "broker " + id + " holds " + apart.name();
        }
        RecentFailures failures = brokers.recentFailures();
        return failures.avoids(id) && (isOptional || failures.stall(state, need.source()) != null)
                ? "broker " + id + " " + AVOIDED
                : placement.objection(id, need.source(), false);
    }

    /** For a hand-over; a clause. */
    public String ofLeader(Need need) {
        int next = need.destination();
        if (need.waitsFor() == Wait.DESTINATION) {
            String objection = brokers.objection(Question.LEAD, brokers.indexOf(next), state.resource());
            return !objection.isEmpty()
                    ? objection
                    : state.isReady(next) ? "it " + AVOIDED : "its replica is not ready yet";
        }
        boolean awaitsOwner =
                need.canProceed() && brokers.recentFailures().awaitingOwner().contains(state.slot());
        return reason(need, awaitsOwner ? Wait.GUARDED_ACTION : need.waitsFor()).clause();
    }

    private Reason reason(Need need, Wait wait) {
        return new Reason(wait, clause(need, wait));
    }

    private String clause(Need need, Wait wait) {
        String source = "broker " + need.source();
        Blocker blocker = Blocker.of(image, state);
        Duration delay = Duration.ofMillis(
                context.limits().replacementDelay().of(state.resource()).ms());
        return switch (wait) {
            case NO_SOURCE -> blocker == Blocker.NONE ? "it has no leader to copy from" : blocker.explain(state);
            case FENCING_HOLD ->
                "a fencing hold delays moves, because " + context.hold().extent() + " failed";
            case REPLACEMENT_DELAY ->
                source + " may return within the replacement delay of " + Lengths.words(delay)
                        + "; 'muster brokers replace-now " + need.source() + "' does not wait";
            case OPERATION ->
                source + (brokers.successor(need.source()) == NONE ? " is in maintenance" : " is being replaced");
            case ANCHOR -> "it moves after its co-located partition";
            case DESTINATION -> destination(need);
            case RESIZE -> "its resource is being created, grown or deleted";
            case CONFIRMATION -> "its surplus replica is dropped when the brokers have confirmed enough other copies";
            case FAILURES -> failures();
            case GUARDED_ACTION -> "it moves when no guarded action runs";
            case PINNED -> "an operator has pinned it; 'muster partitions unpin " + state.name() + "' unpins it";
            case ELECTION -> STAYS_WITH_OWNER;
            case ROLLOUT ->
                brokers.versions().rollout().clause() + ", so the leadership does not return to another version";
            case BALANCE_PAUSE -> "balance is paused by an operator; 'muster balance resume' resumes it";
            case MOVE_LIMIT -> "its move is queued, because of moves.in.flight.max or moves.per.broker.max";
            case NOTHING, NO_DESTINATION ->
                need.purpose() == Purpose.POLICY ? "its move is queued behind any repair" : "its move is queued";
        };
    }

    private String destination(Need need) {
        int id = need.destination();
        if (brokers.indexOf(id) < 0 || brokers.recentFailures().avoids(id)) {
            return "broker " + id + " " + (brokers.indexOf(id) < 0 ? "is not registered" : AVOIDED);
        }
        if (need.purpose() == Purpose.EVACUATE) {
            brokers.setUse(id, BrokerUse.OPEN); // its cordon only reserves it
        }
        return brokers.objection(Question.RECEIVE, brokers.indexOf(id), state.resource());
    }

    private String failures() {
        String last = brokers.recentFailures().leadFailures(state).reason();
        return image.suspect(state.slot())
                .map(suspect ->
                        "it stays while the partition is suspected (" + Sentences.clause(suspect.reason()) + ")")
                .orElse("it moves after a period without failures"
                        + (last.isEmpty() ? "" : " (" + Sentences.clause(last) + ")"));
    }
}
