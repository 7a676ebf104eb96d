package io.muster.quorum.leadership;

import io.muster.log.v1.Batch;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.Record;

/**
 * Recognizes resources that are created in quick succession. The next entry of such a series soon carries the commit index, so an
 * announcement after each one would only double the messages. One thread calls {@link #appending}; any thread may ask.
 */
public final class CreationSeries {
    /** The longest pause between two entries of a series. */
    static final long GAP_NS = 100_000_000L;

    private static final long NONE = -1;

    private boolean followsCreation;
    private long lastNs;
    private volatile long newestIndex = NONE;

    /** The leader is about to append {@code entry}, presumably at {@code index}. */
    public void appending(LogEntry entry, long index, long nowNs) {
        boolean creates =
                entry.getBatchesCount() > 0 && entry.getBatchesList().stream().allMatch(CreationSeries::creates);
        newestIndex = creates && followsCreation && nowNs - lastNs <= GAP_NS ? index : NONE;
        followsCreation = creates;
        lastNs = nowNs;
    }

    private static boolean creates(Batch batch) {
        return batch.getRecordsList().stream().anyMatch(Record::hasResource);
    }

    /** True if the only commit that a follower has not been told of is the newest entry of a series. */
    boolean isOnlyNews(long toldIndex, long commitIndex) {
        return commitIndex == newestIndex && toldIndex == commitIndex - 1;
    }
}
