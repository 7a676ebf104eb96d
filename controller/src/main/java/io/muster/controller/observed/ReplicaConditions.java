package io.muster.controller.observed;

import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.text.OneLine;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The replicas of one resource that one broker has reported as not steady, in a few bits each. Immutable once it is published. */
final class ReplicaConditions {
    static final ReplicaConditions NONE = new ReplicaConditions();

    private static final State[] STATES = State.values();
    private static final int ERROR_CHARS_MAX = 300;

    /** The part of a condition that is kept only for a limited number of replicas. */
    record Detail(long sinceNs, String error) {}

    private final Map<State, RoaringBitmap> byState = new EnumMap<>(State.class);
    private final RoaringBitmap withoutCopy = new RoaringBitmap();
    private final Map<Integer, Detail> details = new HashMap<>();

    ReplicaConditions copy() {
        ReplicaConditions copy = new ReplicaConditions();
        byState.forEach((state, partitions) -> copy.byState.put(state, partitions.clone()));
        copy.withoutCopy.or(withoutCopy);
        copy.details.putAll(details);
        return copy;
    }

    /** Changes a {@link #copy}. The number of details grows by at most {@code detailRoom}. */
    void apply(ReplicaUpdate update, int detailRoom, long nowNs) {
        int detailsMax = details.size() + Math.max(0, detailRoom);
        RoaringBitmap changed = new RoaringBitmap();
        Detail detail = new Detail(
                nowNs - TimeUnit.SECONDS.toNanos(update.getAgeSeconds()),
                OneLine.of(update.getError(), ERROR_CHARS_MAX));
        for (int i = 0; i < update.getPartitionsCount(); i++) {
            changed.add(update.getPartitions(i));
        }
        if (update.getPartitionsCount() < details.size()) {
            update.getPartitionsList().forEach(details::remove);
        } else {
            details.keySet().removeIf(changed::contains);
        }
        for (int i = 0; update.hasState() && i < update.getPartitionsCount() && details.size() < detailsMax; i++) {
            details.put(update.getPartitions(i), detail);
        }
        byState.values().forEach(partitions -> partitions.andNot(changed));
        withoutCopy.andNot(changed);
        if (update.hasState()) {
            State state = update.getState() == State.UNRECOGNIZED ? State.UNKNOWN : update.getState();
            byState.computeIfAbsent(state, unused -> new RoaringBitmap()).or(changed);
            if (update.getLacksCopy()) {
                withoutCopy.or(changed);
            }
        }
        byState.values().removeIf(RoaringBitmap::isEmpty);
    }

    /** Null for a steady replica. */
    @Nullable
    State state(int partition) {
        for (State state : STATES) {
            RoaringBitmap partitions = byState.get(state);
            if (partitions != null && partitions.contains(partition)) {
                return state;
            }
        }
        return null;
    }

    @Nullable
    Detail detail(int partition) {
        return details.get(partition);
    }

    boolean lacksCopy(int partition) {
        return withoutCopy.contains(partition);
    }

    /** Adds the slots of the existing partitions whose replica is in a wanted state. */
    void addSlots(Resource resource, Predicate<State> wanted, RoaringBitmap slots) {
        byState.forEach((state, partitions) -> {
            if (wanted.test(state)) {
                partitions.forEach((int partition) -> {
                    if (partition >= 0 && partition < resource.partitions()) {
                        slots.add(resource.slotOf(partition));
                    }
                });
            }
        });
    }

    boolean hasFailing() {
        return byState.containsKey(State.FAILING);
    }

    int size() {
        return byState.values().stream().mapToInt(RoaringBitmap::getCardinality).sum();
    }

    int detailCount() {
        return details.size();
    }
}
