package io.muster.controller.duties;

import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.RecentFailures;
import io.muster.metadata.image.MetadataImage;

/**
 * Counts the moves and hand-overs that a duty waits for before its next round. Those that cannot progress are left out. They are counted
 * once in a round, because a duty asks after every batch. Not thread-safe.
 */
final class MovesInProgress {
    private int stuck;

    void roundBegins(MetadataImage image, RecentFailures recentFailures) {
        stuck = image.sets().unsettledCount() - MoveBudget.used(image, recentFailures);
    }

    int count(MetadataImage image) {
        return image.sets().unsettledCount() - stuck;
    }
}
