package io.muster.voter;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;

/** Finds the time for {@link FailoverWarmUp}, at which it competes with neither the first election nor the first grants. Not thread-safe. */
final class WarmUpTurn {
    static final long POLL_MS = 250;

    /** A busy log or a fenced broker delays it for no longer, because a failover may follow. */
    static final int POLLS_MAX = 8;

    private int polls;
    private long lastOffset = -1;

    /** Call it every {@link #POLL_MS} while the quorum has a leader. */
    boolean isDue(MetadataImage image) {
        boolean isQuiet = image.nextOffset() == lastOffset;
        lastOffset = image.nextOffset();
        return ++polls >= POLLS_MAX
                || (isQuiet && image.brokerCount() > 0 && image.brokerStream().noneMatch(Broker::isFenced));
    }
}
