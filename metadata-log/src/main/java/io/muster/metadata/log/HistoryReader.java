package io.muster.metadata.log;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;

/** Receives the batches that a log still contains, in log order, on the calling thread. */
public interface HistoryReader {
    /**
     * Called once, before all batches, with the image before the first available batch. History begins at its next
     * offset.
     */
    void begins(MetadataImage image);

    /**
     * A committed, valid batch and its changes.
     *
     * @return false to stop reading
     */
    boolean next(Applied applied);

    /** If false, the batches of owners' saves arrive without their records, which is much faster, and the images have stale checkpoints. */
    default boolean needsSaves() {
        return true;
    }
}
