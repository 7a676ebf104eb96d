package io.muster.controller.duties;

import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.metadata.image.MetadataImage;

/**
 * Counts the moves and hand-overs that a duty waits for before its next round. Those that cannot progress are left out. They are counted
 * once in a round, because a duty asks after every batch. Not thread-safe.
 */
final class MovesInProgress {
    private int stuck;
    private int earlier;
    private int nextRoundAt = Integer.MAX_VALUE;

    void roundBegins(MetadataImage image, RecentFailures recentFailures) {
        earlier = MoveBudget.used(image, recentFailures);
        stuck = image.sets().unsettledCount() - earlier;
    }

    /** Returns true if a limit may have ended the round, so that there is more to do. */
    boolean roundEnded(int changes, AllocationLimits limits) {
        // Changes beyond the limit are more urgent than the earlier moves, so the next ones do not wait for those.
        int room = limits.movesInFlightMax() - earlier;
        stuck += changes > Math.max(0, room) ? earlier : 0;
        boolean mayHaveFilledBroker = changes > 0 && earlier + changes >= limits.movesPerBrokerMax();
        nextRoundAt = mayHaveFilledBroker ? earlier + changes / 2 : Integer.MAX_VALUE;
        return mayHaveFilledBroker || changes >= room || (changes > 0 && changes >= limits.movesInFlightMax() / 2);
    }

    boolean leavesRoom(MetadataImage image, AllocationLimits limits) {
        return count(image) <= Math.min(nextRoundAt, limits.movesInFlightMax() / 2);
    }

    int count(MetadataImage image) {
        return image.sets().unsettledCount() - stuck;
    }
}
