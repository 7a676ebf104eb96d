package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Optional;

/**
 * Gives up an optional hand-over that has waited too long: the releasing broker leads again, at a new epoch, and keeps its replica. That
 * needs no acknowledgement, because no other broker is granted anything. False if the hand-over has ended, or the broker cannot keep the
 * partition.
 *
 * @param leaderEpoch identifies the hand-over
 */
public record CancelHandOver(long resourceId, int partition, long leaderEpoch) implements Command<Boolean> {
    public static CancelHandOver of(PartitionState handedOver) {
        return new CancelHandOver(handedOver.resource().id(), handedOver.partition(), handedOver.leaderEpoch());
    }

    /** The partition in {@code image}, if it is still in this hand-over. */
    public Optional<PartitionState> current(MetadataImage image) {
        return image.partition(resourceId, partition)
                .filter(state -> state.isHandingOver() && state.leaderEpoch() == leaderEpoch);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        PartitionState state = current(image).orElse(null);
        if (state == null) {
            return Decision.nothing(false);
        }
        int owner = state.releasing();
        if (!image.mayBeLed(state)
                || !state.isReady(owner)
                || !transitions.brokers().mayLeadAsLastResort(state, owner)) {
            return Decision.nothing(false);
        }
        PartitionState kept = transitions
                .moves()
                .withLeaderStaying(transitions
                        .grants()
                        .give(state, state.edit().releasing(PartitionState.NONE), owner)
                        .build());
        if (kept.isRemoving(owner)) {
            return Decision.nothing(false);
        }
        transitions.moves().settle(kept);
        String sentence = "The move of " + state.name() + " was cancelled, because a guarded action on broker " + owner
                + " has not returned; that broker leads it again";
        return Decision.of(CauseKind.HAND_OVER, Decision.CONTROLLER, sentence, transitions.records());
    }
}
