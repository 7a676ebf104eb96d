package io.muster.agent.core.report;

import io.muster.agent.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replicas with one kind of report for the controller. A report stays until the image reflects it and is repeated meanwhile: the
 * controller that received it may have lost leadership before it wrote it to the log. Not thread-safe.
 */
final class ReportList {
    private static final long REPEAT_AFTER_NS = 1_000_000_000L;

    private final int repeatsPerSecond;

    private final Set<LocalReplica> unsent = new LinkedHashSet<>();
    private final Map<LocalReplica, Long> sentAtNs = new LinkedHashMap<>();

    /** Repeats every report each second, which those that expire at the controller depend on. */
    ReportList() {
        this(Integer.MAX_VALUE);
    }

    /** @param repeatsPerSecond with more open reports the pause grows, because the controller is still working through them */
    ReportList(int repeatsPerSecond) {
        this.repeatsPerSecond = repeatsPerSecond;
    }

    /** Puts {@code replica} on the list, or takes it off. */
    void update(LocalReplica replica, boolean needed) {
        if (needed) {
            if (!sentAtNs.containsKey(replica)) {
                unsent.add(replica);
            }
        } else if (!unsent.isEmpty() || !sentAtNs.isEmpty()) { // nearly every step finds both empty
            unsent.remove(replica);
            sentAtNs.remove(replica);
        }
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Sends every report again: the session is a new one, perhaps with another controller. */
    void repeatAll() {
        unsent.addAll(sentAtNs.keySet());
        sentAtNs.clear();
    }

    /** At most {@code max} replicas to report now; they count as sent. */
    List<LocalReplica> take(int max, long nowNs) {
        long pauseNs = REPEAT_AFTER_NS * (1 + sentAtNs.size() / repeatsPerSecond);
        Iterator<Map.Entry<LocalReplica, Long>> sent = sentAtNs.entrySet().iterator();
        while (sent.hasNext()) {
            Map.Entry<LocalReplica, Long> entry = sent.next();
            if (nowNs - entry.getValue() < pauseNs) {
                break; // in order of sending
            }
            unsent.add(entry.getKey());
            sent.remove();
        }
        List<LocalReplica> taken = new ArrayList<>(Math.min(max, unsent.size()));
        Iterator<LocalReplica> next = unsent.iterator();
        while (next.hasNext() && taken.size() < max) {
            LocalReplica replica = next.next();
            taken.add(replica);
            next.remove();
            sentAtNs.put(replica, nowNs);
        }
        return taken;
    }
}
