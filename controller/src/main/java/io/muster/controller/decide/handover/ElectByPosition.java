package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.Candidates;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Holds the unclean elections of replicated partitions that an operator has allowed in advance. True if there was one.
 *
 * @param positions what the replicas of these partitions have reported
 */
public record ElectByPosition(List<ReplicaPosition> positions) implements Command<Boolean> {
    public ElectByPosition {
        positions = List.copyOf(positions);
    }

    /** True if no ready replica can lead the partition, and its resource or the removal of their brokers accepts the loss. */
    public static boolean isWanted(MetadataImage image, PartitionState state) {
        Blocker blocker = Blocker.of(image, state);
        if (blocker == Blocker.NONE
                || blocker == Blocker.UNCONFIRMED
                || state.isHandingOver()
                || !image.mayBeLed(state)) {
            return false;
        }
        return state.resource().policy().failures().getUncleanElection()
                || (Arrays.stream(state.replicas()).anyMatch(id -> isGivenUp(image, id))
                        && Arrays.stream(state.readyBrokers()).allMatch(id -> isGivenUp(image, id)));
    }

    private static boolean isGivenUp(MetadataImage image, int broker) {
        return !Blocker.runs(image, broker)
                && image.operations()
                        .openOn(broker)
                        .filter(operation ->
                                operation.getAcceptsLoss() && operation.getState() == OperationState.RUNNING)
                        .isPresent();
    }

    /** What does not fit into this batch is reported again. */
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (context.hold().isActive()) {
            return Decision.nothing(false);
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        Candidates candidates = new Candidates(image, positions);
        List<PartitionState> elected = new ArrayList<>();
        for (int slot : candidates.slots()) {
            PartitionState state = transitions.now(slot);
            int next = !transitions.isFull() && isWanted(image, state)
                    ? transitions.lostCopies().bestRemaining(state, candidates)
                    : PartitionState.NONE;
            if (state.hasReplica(next)) {
                transitions.lostCopies().electUnclean(state, next);
                elected.add(state);
            }
        }
        if (elected.isEmpty()) {
            return Decision.nothing(false);
        }
        String sentence = Sentences.join(Sentences.begin(transitions.summary()), candidates.describe(elected));
        return Decision.of(CauseKind.HAND_OVER, Decision.CONTROLLER, sentence, transitions.records());
    }
}
