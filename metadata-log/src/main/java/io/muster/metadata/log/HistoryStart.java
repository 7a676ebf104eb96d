package io.muster.metadata.log;

/**
 * A point from which the history can be replayed: the beginning of the log, or a snapshot.
 *
 * @param offset the offset of the next batch
 * @param timestampMs the wall-clock time of the previous batch; 0 if there is none
 */
public record HistoryStart(long offset, long timestampMs) {
    /** The beginning of the log. */
    public static final HistoryStart ORIGIN = new HistoryStart(0, 0);
}
