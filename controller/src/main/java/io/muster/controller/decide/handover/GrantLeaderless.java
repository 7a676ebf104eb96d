package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;

/**
 * Elects leaders for leaderless partitions: the rest of an earlier controller's decision, and stateless ones that waited for their
 * replicas ({@link Adoption}). True if a partition was granted.
 */
public record GrantLeaderless() implements Command<Boolean> {
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        StandbyEviction eviction = new StandbyEviction(transitions);
        boolean done = transitions.grants().grantLeaderless(false) && eviction.run();
        if (transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        String sentence = Sentences.join(
                "Partitions without a leader were assigned", Sentences.join(transitions.summary(), eviction.summary()));
        return Decision.of(CauseKind.HAND_OVER, Decision.CONTROLLER, sentence, transitions.records())
                .withRest(!done, this);
    }
}
