package io.muster.controller.decide.operation;

import com.google.common.collect.Streams;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Reasons;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.OperationInfo;
import java.util.Optional;
import java.util.function.BiPredicate;

/** An operation's progress, computed from the image. Stateless. */
public final class OperationProgress {
    /** Every hand-over has a release, and most end sooner. */
    private static final long AWAITED_AFTER_MS = 2_000;

    private OperationProgress() {}

    /**
     * The remaining steps, in which progress is counted: {@link #left}, plus the leaderships that move separately from their replica.
     *
     * <p>Release 67b1080a stored a total without those leaderships. Its operations show too little progress until the leaderships have moved,
     * which balance does first.
     */
    static int stepsLeft(MetadataImage image, OperationRecord operation) {
        int steps = left(image, operation);
        if (movesLeadersOnly(operation) || operation.getKind() == OperationKind.REPLACE_NOW) {
            return steps;
        }
        return steps
                + count(
                        image,
                        operation,
                        (state, id) -> state.owner() == id && state.resource().replicationFactor() > 1);
    }

    /** The replicas of the operation's brokers that match, each given with its broker's id. */
    private static int count(
            MetadataImage image, OperationRecord operation, BiPredicate<PartitionState, Integer> matches) {
        return operation.getBrokersList().stream()
                .mapToInt(id -> (int) image.partitionsOn(id)
                        .filter(state -> matches.test(state, id))
                        .count())
                .sum();
    }

    /** The remaining replicas; or the unreleased leaderships, if only these move. */
    public static int left(MetadataImage image, OperationRecord operation) {
        if (operation.getKind() == OperationKind.REPLACE_NOW) {
            return count(image, operation, (state, id) -> isToMove(image, operation, state, id));
        }
        return operation.getBrokersList().stream()
                .map(image::work)
                .mapToInt(
                        work -> movesLeadersOnly(operation) ? work.leaders() + work.releasingCount() : work.replicas())
                .sum();
    }

    /** True if a replica is moving, or a broker can take one. All count as live: one that restarts now takes replicas in a moment. */
    static boolean canContinue(MetadataImage image, OperationRecord operation, BrokerIndex brokers) {
        image.brokers().forEach(broker -> brokers.setLive(broker.id(), true));
        return operation.getBrokersList().stream()
                .anyMatch(id -> image.partitionsOn(id)
                        .anyMatch(state -> Blocker.isAdvancing(image, state)
                                || (isToMove(image, operation, state, id) && brokers.hasDestination(state))));
    }

    /** True if the brokers keep their replicas. */
    static boolean movesLeadersOnly(OperationRecord operation) {
        return operation.getKind() == OperationKind.MAINTENANCE || operation.getKind() == OperationKind.DRAIN_LEADERS;
    }

    /** An operation that begins with the batch at {@code offset}. */
    static OperationInfo begun(OperationRecord operation, long offset) {
        return info(operation).setId(offset).setLeftMs(-1).build();
    }

    public static OperationInfo of(MetadataImage image, OperationRecord operation, DecisionContext context) {
        long clockMs = context.clockMs();
        OperationInfo.Builder info = info(operation);
        if (!Operations.isOpen(operation)) {
            return info.setDone(operation.getState() == OperationState.DONE ? operation.getTotal() : 0)
                    .build();
        }
        int left = stepsLeft(image, operation);
        int done = Math.max(0, operation.getTotal() - left);
        long tookMs = clockMs - operation.getStartedClockMs();
        long leftMs = operation.getKind() == OperationKind.MAINTENANCE
                ? Math.max(0, operation.getUntilClockMs() - clockMs)
                : done > 0 && hasSteadyPace(image, operation, context) ? tookMs * left / done : -1;
        return info.setDone(done)
                .setLeftMs(operation.getState() == OperationState.PAUSED ? -1 : leftMs)
                .setStaying(staying(image, operation, context))
                .setWaitsFor(waitsFor(image, operation, context, left))
                .build();
    }

    /** The pace so far says nothing about the last steps, about blocked ones, or about the work of an owner. */
    private static boolean hasSteadyPace(MetadataImage image, OperationRecord operation, DecisionContext context) {
        return awaitedWork(image, operation, context).isEmpty()
                && operation.getBrokersList().stream()
                        .anyMatch(id -> image.partitionsOn(id)
                                .filter(state ->
                                        !Blocker.isAdvancing(image, state) && isToMove(image, operation, state, id))
                                .limit(1)
                                .anyMatch(state -> isQueued(image, context, state)));
    }

    private static boolean isQueued(MetadataImage image, DecisionContext context, PartitionState state) {
        Reasons reasons = new Reasons(image, context, state);
        Need need = reasons.needs().first(state);
        return Blocker.of(image, state) == Blocker.NONE
                && (need == null
                        ? new PartitionTransitions(image, context).elections().hasSuccessor(state)
                        : switch (reasons.of(need).waitsFor()) {
                            case NOTHING, MOVE_LIMIT -> true;
                            default -> false;
                        });
    }

    /** A partition whose hand-over waits for the application on one of the operation's brokers. */
    private static Optional<PartitionState> awaitedWork(
            MetadataImage image, OperationRecord operation, DecisionContext context) {
        RecentFailures failures = context.evidence().recentFailures();
        return operation.getBrokersList().stream()
                .filter(id -> Blocker.runs(image, id) && context.evidence().isResponding(id))
                .flatMap(id -> Streams.stream(image.work(id).releasing()))
                .map(image::partitionAt)
                .filter(state -> failures.busy().contains(state.slot())
                        || context.evidence().releasingMs(state) >= AWAITED_AFTER_MS)
                .findFirst();
    }

    /** Partitions that a broker goes on leading because nobody else can, or the replicas that a leaving broker cannot give away. */
    private static int staying(MetadataImage image, OperationRecord operation, DecisionContext context) {
        if (OwnDrain.isLeave(operation)) {
            BrokerIndex brokers = context.brokers(image);
            return count(
                    image,
                    operation,
                    (state, id) -> !state.isMoving() && !state.isHandingOver() && !brokers.hasDestination(state));
        }
        if (!movesLeadersOnly(operation)) {
            return 0;
        }
        Elections elections = new PartitionTransitions(image, context).elections();
        return count(image, operation, (state, id) -> state.leader() == id && !elections.hasSuccessor(state));
    }

    private static OperationInfo.Builder info(OperationRecord operation) {
        OperationInfo.Builder info = OperationInfo.newBuilder()
                .setId(operation.getOperationId())
                .setKind(operation.getKind())
                .addAllBrokers(operation.getBrokersList())
                .setState(operation.getState())
                .setActor(operation.getActor())
                .setReason(operation.getReason())
                .setStartedMs(operation.getStartedMs())
                .setEndedMs(operation.getEndedMs())
                .setTotal(operation.getTotal());
        return operation.hasReplacement() ? info.setReplacement(operation.getReplacement()) : info;
    }

    private static String waitsFor(MetadataImage image, OperationRecord operation, DecisionContext context, int left) {
        if (operation.getState() == OperationState.PAUSED) {
            return "Paused; resume with 'muster operations resume " + operation.getOperationId() + "'";
        }
        if (left == 0) {
            Optional<PartitionState> unconfirmed = Blocker.anyUnconfirmed(image);
            if (unconfirmed.isPresent() && !movesLeadersOnly(operation)) {
                return "Waiting for " + unconfirmed.get().name() + ": "
                        + Blocker.UNCONFIRMED.explain(unconfirmed.get());
            }
            if (OwnDrain.isLeave(operation)) {
                return "Waiting for broker " + operation.getBrokers(0) + " to stop";
            }
            return operation.getKind() == OperationKind.MAINTENANCE
                    ? "Waiting for the maintenance window to end"
                    : "Finishing";
        }
        if (operation.hasReplacement()
                && image.broker(operation.getReplacement()).isEmpty()) {
            return "Waiting for broker " + operation.getReplacement() + " to join";
        }
        Optional<Broker> successor = image.broker(operation.getReplacement())
                .filter(broker -> operation.hasReplacement() && !broker.isUnfenced());
        if (successor.isPresent()) {
            return "Waiting for broker " + successor.get().id() + ", the replacement, which is "
                    + successor.get().state();
        }
        Optional<PartitionState> awaited = awaitedWork(image, operation, context);
        if (awaited.isPresent()) {
            return "Waiting for " + awaited.get().name() + ": a guarded action or a callback on broker "
                    + awaited.get().releasing() + " has not ended";
        }
        int moving = count(image, operation, (state, id) -> Blocker.isAdvancing(image, state));
        return operation.getBrokersList().stream()
                .filter(id -> moving == 0)
                .flatMap(id -> image.partitionsOn(id)
                        .filter(state -> isToMove(image, operation, state, id))
                        .limit(1)
                        .map(state -> "Waiting for " + state.name() + ": " + whyItStays(image, context, state, id)))
                .findFirst()
                .orElse("Waiting for " + Sentences.count(moving, "partition") + " to finish moving");
    }

    /** The last copy on a dead broker stays, and so does a replica whose replacement would have nothing to copy from. */
    private static boolean isToMove(MetadataImage image, OperationRecord operation, PartitionState state, int from) {
        return operation.getKind() == OperationKind.REPLACE_NOW
                ? !state.dependsOn(from) && !Blocker.blocksMoves(image, state)
                : !movesLeadersOnly(operation) || state.leader() == from;
    }

    private static String whyItStays(MetadataImage image, DecisionContext context, PartitionState state, int on) {
        Blocker blocker = Blocker.of(image, state);
        if (blocker != Blocker.NONE) {
            return blocker.explain(state);
        }
        Reasons reasons = new Reasons(image, context, state);
        Need need = reasons.needs().of(Need.Purpose.EVACUATE, state, on);
        need = need != null ? need : reasons.needs().of(Need.Purpose.REPAIR, state, on);
        if (need != null) {
            return reasons.of(need).clause();
        }
        return state.leader() == on
                        && !new PartitionTransitions(image, context).elections().hasSuccessor(state)
                ? "no other broker can lead it"
                : "its move is queued";
    }
}
