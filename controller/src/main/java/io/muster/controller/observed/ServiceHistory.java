package io.muster.controller.observed;

import io.muster.rpc.v1.PartitionTrouble.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/** Tells lasting problems from routine hand-overs, by one sample a second. Thread-safe. */
public final class ServiceHistory {
    /** A partition must be affected in this many consecutive samples, which span three seconds. */
    private static final int SAMPLES = 4;

    /**
     * Partitions that need attention for one reason.
     *
     * @param slots must not be changed
     * @param sinceMs since when there have been some
     */
    public record Trouble(Kind kind, RoaringBitmap slots, long sinceMs) {}

    private final Deque<RoaringBitmap> notServed = new ArrayDeque<>();
    private final Map<Kind, Long> sinceMs = new EnumMap<>(Kind.class);

    synchronized void add(ServiceSets sets, long nowMs) {
        notServed.addLast(RoaringBitmap.andNot(RoaringBitmap.or(sets.unserved, sets.unknown), sets.waiting));
        if (notServed.size() > SAMPLES) {
            notServed.removeFirst();
        }
        Set<Kind> kinds = affected(sets).keySet();
        sinceMs.keySet().retainAll(kinds);
        for (Kind kind : kinds) {
            boolean hasLasted = kind == Kind.NOT_SERVING || kind == Kind.NOT_REPORTED;
            sinceMs.putIfAbsent(kind, hasLasted ? nowMs - (SAMPLES - 1) * 1_000L : nowMs);
        }
    }

    synchronized List<Trouble> troubles(ServiceSets sets, long nowMs) {
        return affected(sets).entrySet().stream()
                .map(entry ->
                        new Trouble(entry.getKey(), entry.getValue(), sinceMs.getOrDefault(entry.getKey(), nowMs)))
                .toList();
    }

    private Map<Kind, RoaringBitmap> affected(ServiceSets sets) {
        Map<Kind, RoaringBitmap> affected = new EnumMap<>(Kind.class);
        affected.put(Kind.UNDER_REPLICATED, sets.underReplicated);
        affected.put(Kind.NOT_SERVING, lasting(sets.notServing));
        affected.put(Kind.NOT_REPORTED, lasting(sets.unknown));
        affected.put(Kind.FAILING, sets.failing);
        affected.put(Kind.STUCK, sets.stuck);
        affected.values().removeIf(RoaringBitmap::isEmpty);
        return affected;
    }

    private RoaringBitmap lasting(RoaringBitmap now) {
        RoaringBitmap lasting = notServed.size() < SAMPLES ? new RoaringBitmap() : now.clone();
        notServed.forEach(sample -> lasting.and(sample));
        return lasting;
    }
}
