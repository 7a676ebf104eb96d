package io.muster.controller.rpc.history;

import io.muster.metadata.log.HistoryStart;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of the retained history that a request may need.
 *
 * @param firstOffset the oldest retained offset, needed or not
 * @param starts the points from which to replay that part, oldest first; never empty
 */
record HistoryRange(long firstOffset, List<HistoryStart> starts) {
    private static final int GROWTH = 4;

    /** Skips the starts from which a replay would only add batches before {@code fromOffset} or {@code sinceMs}. */
    static HistoryRange of(List<HistoryStart> all, long fromOffset, long sinceMs) {
        int skipped = (int) all.stream()
                .skip(1)
                .takeWhile(start -> start.offset() <= fromOffset || start.timestampMs() < sinceMs)
                .count();
        return new HistoryRange(all.get(0).offset(), all.subList(skipped, all.size()));
    }

    long fromOffset() {
        return starts.get(0).offset();
    }

    /** The offset of the oldest of the newest {@code count} starts. */
    long fromNewest(int count) {
        return starts.get(Math.max(0, starts.size() - count)).offset();
    }

    /** The offsets from which to search for the newest matches, each further back. The last one covers the range. */
    List<Long> searchOffsets() {
        List<Long> offsets = new ArrayList<>();
        for (int count = 2; 2 * count < starts.size(); count *= GROWTH) {
            offsets.add(fromNewest(count));
        }
        offsets.add(fromOffset());
        return offsets;
    }
}
