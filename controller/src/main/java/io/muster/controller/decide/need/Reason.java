package io.muster.controller.decide.need;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.need.Need.Purpose;
import io.muster.controller.decide.need.Need.Wait;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.BrokerUse;
import io.muster.controller.placement.Colocation;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.Question;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Why a need has not been met yet.
 *
 * @param clause for operators
 */
public record Reason(Wait waitsFor, String clause) {
    public static final String AVOIDED =
            "is avoided for some minutes, or until it restarts, because work has failed on it";
    /** The most brokers whose objections are listed. */
    private static final int NAMED = 5;

    /** For a change of the replicas. */
    public static Reason of(MetadataImage image, DecisionContext context, PartitionState state, Need need) {
        BrokerIndex brokers = context.brokers(image);
        Wait wait = need.canProceed() && need.purpose() == Purpose.SURPLUS ? Wait.CONFIRMATION : need.waitsFor();
        if (wait != Wait.NOTHING) {
            return new Reason(wait, clause(image, context, brokers, state, need, wait));
        }
        List<Integer> destinations = new ArrayList<>();
        List<String> objections = new ArrayList<>();
        if (need.destination() != NONE) {
            destinations.add(need.destination());
        } else if (Colocation.anchor(image, state) != null) {
            Needs needs = Needs.of(image, context);
            Need follow = needs.of(Purpose.COLOCATION, state);
            if (follow == null ? brokers.destinations(state).findAny().isPresent() : !follow.canProceed()) {
                wait = follow == null ? Wait.ANCHOR : follow.waitsFor();
                return new Reason(wait, clause(image, context, brokers, state, need, wait));
            }
            needs.colocatedReplicas(state).stream()
                    .filter(id -> !state.hasReplica(id))
                    .forEach(destinations::add);
        }
        if (destinations.isEmpty() && need.purpose() != Purpose.COLOCATION) {
            ReplicaPlacement placement = new ReplicaPlacement(image, brokers, state);
            for (Broker broker : image.brokers()) {
                String objection = objection(image, placement, brokers, state, need, broker.id());
                if (objection.isEmpty()) {
                    destinations.add(broker.id());
                } else if (broker.id() != need.source() && objections.size() < NAMED) {
                    objections.add(objection);
                }
            }
            if (destinations.isEmpty()) {
                return new Reason(
                        Wait.NO_DESTINATION,
                        objections.isEmpty() ? "there is no other broker" : String.join("; ", objections));
            }
        }
        MoveBudget budget = MoveBudget.left(image, brokers, context.limits());
        budget.planFor(MovePriority.of(state, brokers));
        if (!budget.hasRoom() || !budget.admits(state)) {
            return new Reason(
                    Wait.MOVE_LIMIT,
                    "its move is queued, because moves.in.flight.max is "
                            + context.limits().movesInFlightMax());
        }
        destinations.removeIf(brokers.recentFailures()::avoids);
        return destinations.stream().allMatch(id -> budget.allows(new int[] {need.source()}, new int[] {id}))
                ? new Reason(Wait.NOTHING, "its move is queued")
                : new Reason(Wait.MOVE_LIMIT, "its move is queued behind other moves of the same brokers");
    }

    private static String objection(
            MetadataImage image,
            ReplicaPlacement placement,
            BrokerIndex brokers,
            PartitionState state,
            Need need,
            int id) {
        boolean isOptional = need.purpose() == Purpose.POLICY;
        PartitionState apart = Separation.other(image, state);
        if (isOptional
                && apart != null
                && apart.keeps(id)
                && !brokers.isMisplaced(brokers.indexOf(need.source()), state.resource())) {
            return "broker " + id + " holds " + apart.name();
        }
        boolean replacesFailed = brokers.recentFailures().stall(state, need.source()) != null;
        return brokers.recentFailures().avoids(id) && (isOptional || replacesFailed)
                ? "broker " + id + " " + AVOIDED
                : placement.objection(id, need.source(), false);
    }

    /** For a hand-over. */
    public static String ofLeader(MetadataImage image, DecisionContext context, PartitionState state, Need need) {
        BrokerIndex brokers = context.brokers(image);
        int next = need.destination();
        if (need.waitsFor() == Wait.DESTINATION) {
            String objection = brokers.objection(
                    Question.LEAD, brokers.indexOf(next), state.resource().requiredTags());
            return !objection.isEmpty()
                    ? objection
                    : state.isReady(next) ? "it " + AVOIDED : "its replica is not ready yet";
        }
        boolean awaitsOwner = brokers.recentFailures().awaitingOwner().contains(state.slot());
        return clause(
                image,
                context,
                brokers,
                state,
                need,
                need.canProceed() && awaitsOwner ? Wait.GUARDED_ACTION : need.waitsFor());
    }

    private static String clause(
            MetadataImage image,
            DecisionContext context,
            BrokerIndex brokers,
            PartitionState state,
            Need need,
            Wait wait) {
        return switch (wait) {
            case NO_SOURCE ->
                Blocker.of(image, state) == Blocker.NONE
                        ? "it has no leader to copy from"
                        : Blocker.of(image, state).explain(state);
            case FENCING_HOLD ->
                "a fencing hold delays moves, because " + context.hold().extent() + " failed at about the same time";
            case REPLACEMENT_DELAY ->
                "broker " + need.source() + " may return within the replacement delay of "
                        + Lengths.words(Duration.ofMillis(context.limits()
                                .replacementDelay()
                                .of(state.resource())
                                .ms()))
                        + "; 'muster brokers replace-now " + need.source() + "' does not wait";
            case OPERATION ->
                "broker " + need.source()
                        + (brokers.successor(need.source()) == NONE
                                ? " is in maintenance"
                                : " gives its other replicas to its replacement first");
            case ANCHOR ->
                "it moves after "
                        + Objects.requireNonNull(Colocation.anchor(image, state))
                                .name() + ", its co-located partition";
            case DESTINATION -> {
                int b = brokers.indexOf(need.destination());
                if (need.purpose() == Purpose.EVACUATE) {
                    brokers.setUse(need.destination(), BrokerUse.OPEN); // its cordon only reserves it
                }
                yield b < 0
                        ? "broker " + need.destination() + " is not registered"
                        : brokers.objection(
                                Question.RECEIVE, b, state.resource().requiredTags());
            }
            case RESIZE -> "resource " + state.resource().name() + " is being created, grown or deleted";
            case CONFIRMATION -> "its surplus replica is dropped when the brokers have confirmed enough other copies";
            case FAILURES ->
                image.suspect(state.slot())
                        .map(suspect -> "it stays while the partition is suspected ("
                                + Sentences.clause(suspect.reason()) + ")")
                        .orElseGet(() -> "it moves after a period without failures"
                                + parenthesis(brokers.recentFailures()
                                        .leadFailures(state)
                                        .reason()));
            case GUARDED_ACTION -> "it moves when no guarded action runs";
            case PINNED -> "an operator has pinned it; 'muster partitions unpin " + state.name() + "' unpins it";
            case ROLLOUT ->
                brokers.versions().rollout().clause() + ", so the leadership does not return to another version";
            case BALANCE_PAUSE -> "balance is paused by an operator; 'muster balance resume' resumes it";
            case NOTHING, NO_DESTINATION, MOVE_LIMIT -> "the hand-over to it is queued";
        };
    }

    private static String parenthesis(String sentence) {
        return sentence.isEmpty() ? "" : " (" + Sentences.clause(sentence) + ")";
    }
}
