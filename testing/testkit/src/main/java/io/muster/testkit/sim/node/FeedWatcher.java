package io.muster.testkit.sim.node;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;

/** Receives the batches that a voter applies. */
interface FeedWatcher {
    /** The next batch. */
    void batch(Applied applied);

    /** The complete image, sent instead of missing batches. */
    void snapshot(MetadataImage whole);
}
