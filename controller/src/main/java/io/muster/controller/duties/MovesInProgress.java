package io.muster.controller.duties;

import io.muster.controller.placement.FailingReplica;
import io.muster.controller.placement.MoveBudget;
import io.muster.metadata.image.MetadataImage;
import java.util.Set;

/**
 * Counts the moves and hand-overs that a duty waits for before its next round. Those that cannot progress are left out. They are counted
 * once in a round, because a duty asks after every batch. Not thread-safe.
 */
final class MovesInProgress {
    private int stuck;

    void roundBegins(MetadataImage image, Set<FailingReplica> failing) {
        stuck = image.sets().unsettledCount() - MoveBudget.used(image, failing);
    }

    int count(MetadataImage image) {
        return image.sets().unsettledCount() - stuck;
    }
}
