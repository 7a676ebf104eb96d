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
    private int earlier;

    void roundBegins(MetadataImage image, RecentFailures recentFailures) {
        earlier = MoveBudget.used(image, recentFailures);
        stuck = image.sets().unsettledCount() - earlier;
    }

    /** Changes beyond the limit are more urgent than the earlier moves, so the next ones do not wait for those. */
    void roundEnded(int changes, int limit) {
        stuck += changes > limit - earlier ? earlier : 0;
    }

    int count(MetadataImage image) {
        return image.sets().unsettledCount() - stuck;
    }
}
