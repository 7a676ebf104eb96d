package io.muster.controller.decide.operation;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.decide.need.Needs;
import io.muster.controller.decide.need.Reason;
import io.muster.controller.placement.Blocker;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.OperationInfo;
import java.util.Optional;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/** An operation's progress, computed from the image. Stateless. */
public final class OperationProgress {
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
        for (int id : operation.getBrokersList()) {
            PrimitiveIterator.OfInt slots = image.work(id).iterator();
            while (slots.hasNext()) {
                PartitionState state = image.partitionAt(slots.nextInt());
                boolean owns = state.leader() == id || state.releasing() == id;
                steps += owns && state.resource().replicationFactor() > 1 ? 1 : 0;
            }
        }
        return steps;
    }

    /** The remaining replicas; or the unreleased leaderships, if only these move. */
    public static int left(MetadataImage image, OperationRecord operation) {
        int left = 0;
        for (int id : operation.getBrokersList()) {
            left += left(image, operation, id);
        }
        return left;
    }

    private static int left(MetadataImage image, OperationRecord operation, int broker) {
        if (operation.getKind() == OperationKind.REPLACE_NOW) {
            return Replaceable.count(image, broker);
        }
        return movesLeadersOnly(operation)
                ? image.work(broker).leaders() + image.work(broker).releasingCount()
                : image.work(broker).replicas();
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
                : done == 0 ? -1 : tookMs * left / done;
        return info.setDone(done)
                .setLeftMs(operation.getState() == OperationState.PAUSED ? -1 : leftMs)
                .setStaying(staying(image, operation, context))
                .setWaitsFor(waitsFor(image, operation, context, left))
                .build();
    }

    /** Partitions that a broker goes on leading because nobody else can, or the replicas that a leaving broker cannot give away. */
    private static int staying(MetadataImage image, OperationRecord operation, DecisionContext context) {
        if (!movesLeadersOnly(operation)) {
            return OwnLeave.is(operation)
                    ? OwnLeave.staying(image, context.brokers(image), operation.getBrokers(0))
                    : 0;
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        int staying = 0;
        for (int id : operation.getBrokersList()) {
            PrimitiveIterator.OfInt slots = image.work(id).iterator();
            while (slots.hasNext()) {
                PartitionState state = image.partitionAt(slots.nextInt());
                staying += state.leader() == id && !transitions.elections().hasSuccessor(state) ? 1 : 0;
            }
        }
        return staying;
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
            if (OwnLeave.is(operation)) {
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
        int moving = 0;
        @Nullable PartitionState stays = null;
        int on = 0;
        for (int id : operation.getBrokersList()) {
            PrimitiveIterator.OfInt slots = image.work(id).iterator();
            while (slots.hasNext()) {
                PartitionState state = image.partitionAt(slots.nextInt());
                if ((state.isMoving() && !Blocker.blocksMoves(image, state)) || state.isHandingOver()) {
                    moving++;
                } else if (stays == null && isToMove(image, operation, state, id)) {
                    stays = state;
                    on = id;
                }
            }
        }
        if (moving > 0 || stays == null) {
            return "Waiting for " + Sentences.count(moving, "partition") + " to finish moving";
        }
        return "Waiting for " + stays.name() + ": " + whyItStays(image, context, stays, on);
    }

    private static boolean isToMove(MetadataImage image, OperationRecord operation, PartitionState state, int from) {
        return operation.getKind() == OperationKind.REPLACE_NOW
                ? !Replaceable.mustStay(image, state, from)
                : !movesLeadersOnly(operation) || state.leader() == from;
    }

    private static String whyItStays(MetadataImage image, DecisionContext context, PartitionState state, int on) {
        Blocker blocker = Blocker.of(image, state);
        if (blocker != Blocker.NONE) {
            return blocker.explain(state);
        }
        Needs needs = Needs.of(image, context);
        Need need = needs.of(Need.Purpose.EVACUATE, state, on);
        need = need != null ? need : needs.of(Need.Purpose.REPAIR, state, on);
        if (need != null) {
            return Reason.of(image, context, state, need).clause();
        }
        return state.leader() == on
                        && !new PartitionTransitions(image, context).elections().hasSuccessor(state)
                ? "no other broker can lead it"
                : "its move is queued";
    }
}
