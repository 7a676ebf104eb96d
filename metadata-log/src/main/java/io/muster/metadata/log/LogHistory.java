package io.muster.metadata.log;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.LogMark;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What one voter has applied, in enough detail to prove that another node has applied something else.
 *
 * <p>One controller writes each epoch, and epochs never decrease. So two images with the same offset and the same last epoch have the same
 * history. The digest checks that premise for the recent batches of the current epoch. Thread-safe.
 */
public final class LogHistory implements LogListener {
    private static final int EPOCHS_KEPT = 1024;
    private static final int DIGESTS_KEPT = 4096;

    /** Odd, so that no step of the digest loses what came before. Voters of different releases must compute the same digest. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** How a mark relates to this history. */
    public enum Comparison {
        SAME,
        /** Proof that one of the two has applied a batch that the other never will. */
        DIFFERENT,
        /** The mark is ahead, and may be this history's future. */
        AHEAD,
        /** It is of another log or generation, or older than what is known here. */
        UNKNOWN
    }

    /** The epoch of the last batch, from each next offset at which it changed. */
    private final NavigableMap<Long, Long> epochs = new TreeMap<>();

    /** By next offset, modulo the length. */
    private final long[] digests = new long[DIGESTS_KEPT];

    /** The lowest next offset that has had a digest in the current epoch; {@link Long#MAX_VALUE} if its first batch was not seen. */
    private long firstDigest = Long.MAX_VALUE;

    private MetadataImage image = MetadataImage.EMPTY;

    /** The mark of an image, without a digest. */
    public static LogMark markOf(MetadataImage image) {
        return LogMark.newBuilder()
                .setLogId(image.logId())
                .setNextOffset(image.nextOffset())
                .setControllerEpoch(image.controllerEpoch())
                .build();
    }

    @Override
    public synchronized void onApplied(Applied applied, long term) {
        if (applied.offset() != image.nextOffset()) {
            onImageReplaced(applied.before());
        }
        long digest = digestAt(applied.offset()).orElse(0);
        image = applied.after();
        if (image.controllerEpoch() != applied.before().controllerEpoch()) {
            epochs.put(image.nextOffset(), image.controllerEpoch());
            if (epochs.size() > EPOCHS_KEPT) {
                epochs.pollFirstEntry();
            }
            firstDigest = image.nextOffset();
            digest = 0;
        }
        digest = (digest + applied.batch().getTimestampMs()) * MULTIPLIER;
        digests[slot(image.nextOffset())] = (digest + applied.batch().getSerializedSize()) * MULTIPLIER;
    }

    @Override
    public synchronized void onImageReplaced(MetadataImage replacement) {
        image = replacement;
        epochs.clear();
        epochs.put(image.nextOffset(), image.controllerEpoch());
        firstDigest = Long.MAX_VALUE;
    }

    /** The end of this history. */
    public synchronized LogMark mark() {
        LogMark.Builder mark = markOf(image).toBuilder();
        digestAt(image.nextOffset()).ifPresent(mark::setDigest);
        return mark.build();
    }

    public synchronized Comparison compare(LogMark mark) {
        long offset = mark.getNextOffset();
        long epoch = mark.getControllerEpoch();
        if (offset > 0 && image.nextOffset() == 0) {
            return Comparison.AHEAD;
        }
        if (offset <= 0
                || image.isOfOtherLog(mark.getLogId())
                || Generation.of(offset) != Generation.of(image.nextOffset())) {
            return Comparison.UNKNOWN;
        }
        if (offset > image.nextOffset()) {
            return epoch < image.controllerEpoch() ? Comparison.DIFFERENT : Comparison.AHEAD;
        }
        Map.Entry<Long, Long> own = epochs.floorEntry(offset);
        if (own == null) {
            return epoch > epochs.firstEntry().getValue() ? Comparison.DIFFERENT : Comparison.UNKNOWN;
        }
        boolean hasOtherDigest = mark.hasDigest() && digestAt(offset).orElse(mark.getDigest()) != mark.getDigest();
        return own.getValue() != epoch || hasOtherDigest ? Comparison.DIFFERENT : Comparison.SAME;
    }

    private OptionalLong digestAt(long offset) {
        return offset >= firstDigest && image.nextOffset() - offset < DIGESTS_KEPT
                ? OptionalLong.of(digests[slot(offset)])
                : OptionalLong.empty();
    }

    private static int slot(long offset) {
        return (int) (offset % DIGESTS_KEPT);
    }
}
