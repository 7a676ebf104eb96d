package io.muster.testkit.sim.node;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;

/** Receives the data of a feed: an image, then every batch once, in order. */
interface FeedReader {
    void imageReplaced(MetadataImage image);

    void applied(Applied applied);
}
