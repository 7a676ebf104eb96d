package io.muster.controller.decide.balance;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.PrimitiveIterator;

/**
 * Finishes the moves and drops the surplus replicas that have waited for brokers to confirm their copies. A confirmation does not change the
 * image, so {@link Balance} does not run for it. Reads only partitions that are moving or of the wrong size. True if something changed.
 */
public record RetryDrops() implements Command<Boolean> {
    @Override
    public boolean canWait() {
        return true;
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        PrimitiveIterator.OfInt slots = image.sets().unsettled();
        while (slots.hasNext() && !transitions.isFull()) {
            PartitionState state = transitions.now(slots.nextInt());
            if (state.resource().isDurable()) {
                transitions.moves().settle(state);
            }
        }
        boolean done = !slots.hasNext() && new SurplusReplicas(image, transitions).drop();
        if (transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        Attribution attribution = transitions.attribution();
        String sentence = attribution.title("balance") + ": enough copies of "
                + Sentences.count(transitions.size(), "partition") + " are confirmed to drop old replicas";
        return new Decision<>(
                        attribution.cause(
                                CauseKind.BALANCE,
                                Decision.CONTROLLER,
                                Sentences.join(sentence, transitions.summary())),
                        transitions.records(),
                        offset -> true)
                .withRest(!done, this);
    }
}
