package io.muster.agent.core;

import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Reports this broker's lapses, overlaps and free space when they change. Not thread-safe, except for {@link #dataSpace}. */
final class VitalsReport {
    private static final long LAPSE_WINDOW_NS = Duration.ofMinutes(5).toNanos();
    private static final long OVERLAP_WINDOW_NS = Duration.ofHours(24).toNanos();
    private static final int EVENTS_MAX = 1_000;

    private final Deque<Long> lapsesNs = new ArrayDeque<>();
    private final Deque<Long> overlapsNs = new ArrayDeque<>();
    private volatile BrokerVitals space = BrokerVitals.getDefaultInstance();
    private @Nullable BrokerVitals sent;

    void lapsed(long nowNs) {
        add(lapsesNs, nowNs);
    }

    void overlapped(long nowNs) {
        add(overlapsNs, nowNs);
    }

    void dataSpace(long freeBytes, long totalBytes) {
        space = BrokerVitals.newBuilder()
                .setDataFreeBytes(freeBytes)
                .setDataTotalBytes(totalBytes)
                .build();
    }

    void repeatAll() {
        sent = null;
    }

    void fill(StatusUpdate.Builder update, long nowNs) {
        BrokerVitals vitals = space.toBuilder()
                .setRecentLapses(countSince(lapsesNs, nowNs - LAPSE_WINDOW_NS))
                .setRecentOverlaps(countSince(overlapsNs, nowNs - OVERLAP_WINDOW_NS))
                .build();
        if (!vitals.equals(sent)) {
            sent = vitals;
            update.setVitals(vitals);
        }
    }

    private static void add(Deque<Long> events, long nowNs) {
        events.addLast(nowNs);
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    private static int countSince(Deque<Long> events, long startNs) {
        while (!events.isEmpty() && events.getFirst() - startNs < 0) {
            events.removeFirst();
        }
        return events.size();
    }
}
