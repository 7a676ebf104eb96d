package io.muster.controller.rpc.admin;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.UncleanElections;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The latest series of unclean elections of written partitions. A series ends an hour after its last election. Not thread-safe. */
final class RecentUncleanElections {
    private static final long SHOWN_MS = Duration.ofHours(1).toMillis();
    private static final int NAMED = 5;

    private final List<String> names = new ArrayList<>();
    private int count;
    private long lastMs;

    void add(Applied applied) {
        for (PartitionState state : UncleanElections.ofWritten(applied)) {
            if (applied.after().timestampMs() - lastMs >= SHOWN_MS) {
                names.clear();
                count = 0;
            }
            lastMs = applied.after().timestampMs();
            if (count++ < NAMED) {
                names.add(state.name());
            }
        }
    }

    /** Empty if the series has ended. */
    String describe(long nowMs) {
        return count == 0 || nowMs - lastMs >= SHOWN_MS
                ? ""
                : "Acknowledged writes of " + Sentences.some(names, count)
                        + " may be lost: there was an unclean election within the last hour.";
    }
}
