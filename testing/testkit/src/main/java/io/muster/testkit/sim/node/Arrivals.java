package io.muster.testkit.sim.node;

import io.muster.testkit.sim.world.EventQueue;
import java.util.HashMap;
import java.util.Map;

/** When the network delivered the periodic messages of each sender to one process, in true time. Not thread-safe. */
public final class Arrivals {
    /** Longer than any heartbeat interval of a run. */
    private static final long GAP_NS = 1_200_000_000;

    /** Arrivals without a longer gap. */
    private record Streak(long firstNs, long lastNs) {}

    private final EventQueue queue;
    private final Map<String, Streak> streaks = new HashMap<>();

    Arrivals(EventQueue queue) {
        this.queue = queue;
    }

    void add(String sender) {
        streaks.merge(
                sender,
                new Streak(queue.nowNs(), queue.nowNs()),
                (old, next) -> next.lastNs() - old.lastNs() > GAP_NS ? next : new Streak(old.firstNs(), next.lastNs()));
    }

    public boolean isSteady(String sender, long forNs) {
        Streak streak = streaks.get(sender);
        return streak != null && !isSilent(sender, GAP_NS) && queue.nowNs() - streak.firstNs() >= forNs;
    }

    public boolean isSilent(String sender, long forNs) {
        Streak streak = streaks.get(sender);
        return streak == null || queue.nowNs() - streak.lastNs() > forNs;
    }
}
