package io.muster.controller.decide;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The limit on {@link MetadataImage#sizeBytes}. It rejects only requests that add bytes, so a cluster at or above it still deletes,
 * shrinks, moves and fails over.
 *
 * @param bytes the limit
 * @param voter the voter with the smallest heap, which sets it
 */
public record MetadataQuota(long bytes, int voter) {
    public static final MetadataQuota UNLIMITED = new MetadataQuota(Long.MAX_VALUE, -1);

    /** The rest is for a second image during a snapshot install or a history read, the log's caches, and the node's own broker. */
    private static final int HEAP_DIVISOR = 4;

    /** A small heap may hold half a million partitions, but then has no room for a second image. */
    private static final long SMALL_HEAP_BYTES_MAX = 50L << 20;

    private static final double SMALL_HEAP_SHARE = 0.4;

    /** The alerts MusterMetadataQuota and MusterCheckpointQuota have the same threshold. */
    private static final double WARNING_SHARE = 0.8;

    /** Collectors report slightly different sizes for the same -Xmx. */
    private static final double SAME_HEAP_SHARE = 0.85;

    private static final long BROKER_RESERVE_BYTES = 4L << 20;
    /** Checkpoints get a quarter of the quota, so that applications leave room for operators. */
    private static final int CHECKPOINT_DIVISOR = 4;

    public static MetadataQuota ofHeap(long heapBytes, int voter) {
        long ofSmallHeap = Math.min(SMALL_HEAP_BYTES_MAX, (long) (SMALL_HEAP_SHARE * heapBytes));
        return new MetadataQuota(Math.max(heapBytes / HEAP_DIVISOR, ofSmallHeap), voter);
    }

    /**
     * A replay of the log builds a second image.
     *
     * @throws MusterException FAILED_PRECONDITION if a heap of this size has no room for it
     */
    public static void checkReplay(MetadataImage image, long heapBytes) {
        if (image.sizeBytes() > heapBytes / 3) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Reading the history needs a second copy of " + size(image.sizeBytes())
                            + " of metadata, and this voter has only " + size(heapBytes)
                            + " of heap; give it more, or use 'muster log dump'.");
        }
    }

    /**
     * Checks a change that adds {@code moreBytes}, which may be negative.
     *
     * @param refusal makes the error message from a clause
     * @throws MusterException FAILED_PRECONDITION if it does not fit
     */
    public void check(MetadataImage image, long moreBytes, UnaryOperator<String> refusal) {
        if (!fits(image, moreBytes)) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, refusal.apply(shortage(image, moreBytes)));
        }
    }

    /**
     * Brokers have a reserve that resources cannot use up, so that a full cluster can replace a dead one.
     *
     * @throws MusterException OVERLOADED, which the broker retries, if it does not fit
     */
    public void checkNewBroker(MetadataImage image, int id, long moreBytes) {
        if (!fits(image, moreBytes) && image.brokerBytes() + moreBytes > Math.max(BROKER_RESERVE_BYTES, bytes / 4)) {
            throw new MusterException(
                    ErrorCode.OVERLOADED, "Broker " + id + " cannot register: " + shortage(image, moreBytes) + ".");
        }
    }

    /**
     * A node as large as the smallest voter is always accepted, so that a full cluster can replace a dead voter.
     *
     * @throws MusterException FAILED_PRECONDITION if the metadata does not fit the node
     */
    public void checkNewVoter(MetadataImage image, int id, long heapBytes) {
        long offered = ofHeap(heapBytes, id).bytes;
        if (offered < image.sizeBytes() && offered < SAME_HEAP_SHARE * bytes) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Node " + id + " cannot become a voter: it has " + size(heapBytes)
                            + " of heap, and the metadata needs " + size(image.sizeBytes() * HEAP_DIVISOR)
                            + "; restart it with more heap.");
        }
    }

    /** Why checkpoints cannot grow by {@code moreBytes}, as a message; empty if they can. */
    public Optional<String> checkpointShortage(MetadataImage image, long moreBytes) {
        if (moreBytes > 0 && image.checkpoints().sizeBytes() + moreBytes > checkpointBytes()) {
            return Optional.of(checkpointUsage(image));
        }
        return fits(image, moreBytes) ? Optional.empty() : Optional.of(Sentences.begin(usage(image)) + ".");
    }

    /** The limit on the checkpoints' part of the metadata. */
    public long checkpointBytes() {
        return bytes / CHECKPOINT_DIVISOR;
    }

    /** Why a save of the largest size would be rejected, as a message; empty if it would not, or if no partition has a checkpoint. */
    public Optional<String> checkpointsFull(MetadataImage image) {
        return image.checkpoints().count() == 0
                ? Optional.empty()
                : checkpointShortage(image, MetadataSize.ofCheckpoint(Checkpoint.MAX_BYTES));
    }

    /** For {@code muster health}; empty while checkpoints have enough room. */
    public Optional<String> checkpointsNearlyFull(MetadataImage image) {
        return image.checkpoints().sizeBytes() > WARNING_SHARE * checkpointBytes()
                ? Optional.of(checkpointUsage(image))
                : Optional.empty();
    }

    private String checkpointUsage(MetadataImage image) {
        return "Checkpoints take " + size(image.checkpoints().sizeBytes()) + " of their quota of "
                + size(checkpointBytes()) + ", a limit set by the heap of voter " + voter
                + "; save smaller values, clear unused ones, or give the voters more heap.";
    }

    /** For {@code muster health}; empty while there is enough room. */
    public Optional<String> warning(MetadataImage image) {
        return image.sizeBytes() < WARNING_SHARE * bytes
                ? Optional.empty()
                : Optional.of(Sentences.begin(usage(image)) + ". Growth beyond the limit is rejected.");
    }

    private boolean fits(MetadataImage image, long moreBytes) {
        return moreBytes <= 0 || image.sizeBytes() + moreBytes <= bytes;
    }

    private String shortage(MetadataImage image, long moreBytes) {
        return "it needs " + size(moreBytes) + " more, and " + usage(image);
    }

    private String usage(MetadataImage image) {
        return "the metadata takes " + size(image.sizeBytes()) + " of its quota of " + size(bytes)
                + ", a limit set by the heap of voter " + voter
                + "; delete resources or properties, or give the voters more heap";
    }

    private static String size(long bytes) {
        return bytes < 1 << 20 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f MB", bytes / (double) (1 << 20));
    }
}
