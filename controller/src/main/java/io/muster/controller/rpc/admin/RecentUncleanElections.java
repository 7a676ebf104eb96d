package io.muster.controller.rpc.admin;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.UncleanElections;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The latest series of unclean elections of written partitions. A series ends an hour after its last election. Not thread-safe. */
final class RecentUncleanElections {
    private static final long SHOWN_MS = Duration.ofHours(1).toMillis();
    private static final int NAMED = 5;

    private final List<String> names = new ArrayList<>();
    private final BitSet slots = new BitSet();
    private long lastMs;

    void add(Applied applied) {
        for (PartitionState state : UncleanElections.ofWritten(applied)) {
            if (applied.after().timestampMs() - lastMs >= SHOWN_MS) {
                names.clear();
                slots.clear();
            }
            lastMs = applied.after().timestampMs();
            if (!slots.get(state.slot()) && names.size() < NAMED) {
                names.add(state.name());
            }
            slots.set(state.slot());
        }
    }

    /** Empty if the series has ended. */
    String describe(long nowMs) {
        return slots.isEmpty() || nowMs - lastMs >= SHOWN_MS
                ? ""
                : "Acknowledged writes of " + Sentences.some(names, slots.cardinality())
                        + " may be lost: there was an unclean election within the last hour.";
    }
}
