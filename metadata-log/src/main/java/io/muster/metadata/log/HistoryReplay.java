package io.muster.metadata.log;

import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;

/**
 * Replays the entries of a log through a separate {@link Replica}, so that it reports exactly the batches that were
 * valid when they were committed. Keeps only one image in memory, however long the log is. Not thread-safe.
 */
public final class HistoryReplay implements LogListener {
    private final HistoryReader reader;
    private final long endOffset;
    private Replica replica = new Replica(MetadataImage.EMPTY, this);
    private boolean begun;
    private boolean ended;

    /** @param endOffset batches at or above it are not reported, because they may not be committed */
    public HistoryReplay(HistoryReader reader, long endOffset) {
        this.reader = reader;
        this.endOffset = endOffset;
    }

    /** Starts from a snapshot, because earlier entries are no longer available. */
    public void from(MetadataImage image) {
        replica = new Replica(image, this);
        begin(image);
    }

    /**
     * The next entry.
     *
     * @param term the term of the log entry that holds it
     * @return false when everything was reported, or the reader has stopped
     */
    public boolean next(long term, LogEntry entry) {
        begin(replica.image());
        if (!ended) {
            replica.apply(term, reader.needsSaves() ? entry : withoutSaves(entry));
        }
        return !ended;
    }

    /** The batches remain, because later ones are valid only at their offsets. No other record depends on a checkpoint. */
    private static LogEntry withoutSaves(LogEntry entry) {
        LogEntry.Builder rest = entry.toBuilder();
        for (int i = 0; i < entry.getBatchesCount(); i++) {
            if (entry.getBatches(i).getCause().getKind() == CauseKind.CHECKPOINT) {
                rest.setBatches(i, entry.getBatches(i).toBuilder().clearRecords());
            }
        }
        return rest.build();
    }

    /** Called after the last entry. */
    public void finish() {
        begin(replica.image());
    }

    private void begin(MetadataImage image) {
        if (!begun) {
            begun = true;
            reader.begins(image);
            ended = image.nextOffset() >= endOffset;
        }
    }

    @Override
    public void onApplied(Applied applied, long term) {
        if (!ended && applied.offset() < endOffset) {
            ended = !reader.next(applied) || applied.offset() == endOffset - 1;
        }
    }

    @Override
    public void onBarrier(long term, long barrierId) {}

    @Override
    public void onImageReplaced(MetadataImage image) {}

    @Override
    public void onLeading(long epoch, MetadataImage image) {}

    @Override
    public void onNotLeading(String why) {}

    @Override
    public void onLeaderKnown(Leadership leadership) {}

    @Override
    public void onFailure(String reason, Throwable cause) {}
}
