package io.muster.client.feed;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.util.List;

/**
 * Receives the feed. Called on the feed's own thread. The feed requests no more data from the voter until the method
 * returns.
 */
public interface FeedListener {
    /** A complete image was loaded. After a switch to another voter, it may be older than the previous one. */
    void replaced(MetadataImage image);

    /** Batches were applied, in order. */
    void applied(List<Applied> batches);

    /** What was delivered may have batches that the quorum has lost. The feed starts again, possibly at a lower offset. */
    default void diverged() {}
}
