package io.muster.metadata.log;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.VoterHalt;

/**
 * Receives the events of a {@link MetadataLog}. {@link #onApplied}, {@link #onBarrier}, {@link #onIgnored}, {@link
 * #onImageReplaced} and {@link #onLeading} are called in log order, one at a time; the others may be called from any
 * thread. No method may block.
 */
public interface LogListener {
    /** A committed batch was applied. {@code term} is the term of the log entry that held it. */
    void onApplied(Applied applied, long term);

    /** A committed barrier was applied. */
    default void onBarrier(long term, long barrierId) {}

    /** A committed entry was a no-op: a deposed controller's, or one behind a lost one. */
    default void onIgnored(long term, String why) {}

    /** The image was replaced by a snapshot from the leader; the batches in between are not delivered. */
    void onImageReplaced(MetadataImage image);

    /** This voter leads in {@code epoch}, and {@code image} holds every entry of earlier epochs. */
    default void onLeading(long epoch, MetadataImage image) {}

    /** This voter no longer leads. May be called repeatedly, and without an {@link #onLeading} before it. */
    default void onNotLeading(String why) {}

    /** The known leader changed; there may be none. */
    default void onLeaderKnown(Leadership leadership) {}

    /** This voter has left the quorum, and its process goes on. {@link #onNotLeading} follows. */
    default void onHalted(VoterHalt halt) {}

    /** A voter that had diverged has moved its files aside. Its log is blank, and will start again. */
    default void onCleared() {
        onImageReplaced(MetadataImage.EMPTY);
    }

    /** The log has failed. The process must end with this reason and a non-zero exit code. */
    default void onFailure(String reason, Throwable cause) {}
}
