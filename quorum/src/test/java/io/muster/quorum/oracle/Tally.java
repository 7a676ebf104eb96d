package io.muster.quorum.oracle;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts what has really happened in a run, as opposed to what was attempted. Thread-safe. */
final class Tally {
    enum Event {
        /** Two rounds have both sizes of quorum. */
        ROUNDS(2),
        ELECTIONS(30),
        TRANSFERS(3),
        VOTER_CHANGES(2),
        SNAPSHOT_INSTALLS(2),
        TRUNCATIONS(2),
        RESTARTS(2),
        MESSAGES_CUT(30),
        DELAYS(60),
        LONG_DELAYS(3),
        ACKNOWLEDGED_WRITES(200);

        /** The least for each planned minute; a fraction of what two idle cores reach. */
        private final int perMinute;

        Event(int perMinute) {
            this.perMinute = perMinute;
        }
    }

    private final Map<Event, Long> counts = new EnumMap<>(Event.class);

    synchronized void add(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** The events that were too rare for a run of this length. */
    synchronized List<Event> lacking(long seconds) {
        return Arrays.stream(Event.values())
                .filter(event -> counts.getOrDefault(event, 0L) * 60 < event.perMinute * seconds)
                .toList();
    }

    @Override
    public synchronized String toString() {
        return counts.toString();
    }
}
