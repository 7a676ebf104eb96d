package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import java.util.List;

/**
 * Records the cluster's clock at the end of a fencing hold. Otherwise the next controller would continue from the time of the last loss,
 * and repeat the hold. The new offset also makes the duties reconsider the work that has waited.
 */
public record EndHold() implements Command<Boolean> {
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        return Decision.of(CauseKind.CLOCK, Decision.CONTROLLER, "The fencing hold has ended", List.of());
    }
}
