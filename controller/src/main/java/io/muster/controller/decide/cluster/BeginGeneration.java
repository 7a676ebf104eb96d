package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Says in the history that the quorum was recovered, as the first batch of a {@link Generation}. Empty if there is one already; true if
 * it was written.
 */
public record BeginGeneration() implements Command<Boolean> {
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (!Generation.isUnwritten(image)) {
            return Decision.nothing(false);
        }
        Instant last = Instant.ofEpochMilli(image.timestampMs()).truncatedTo(ChronoUnit.SECONDS);
        return Decision.of(
                CauseKind.QUORUM_CHANGE,
                Decision.CONTROLLER,
                "The quorum was recovered as generation " + Generation.of(image.nextOffset())
                        + "; the last recovered change is from " + last + ", later ones may be lost",
                List.of());
    }
}
