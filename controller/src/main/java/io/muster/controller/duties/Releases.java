package io.muster.controller.duties;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PrimitiveIterator;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Which brokers still have to release which partitions, and by when, as the committed image says. Not thread-safe. */
final class Releases {
    private static final Comparator<Owed> BY_DEADLINE =
            Comparator.comparingLong(Owed::dueNs).thenComparingInt(Owed::slot);

    /**
     * A release that a broker owes.
     *
     * @param sinceNs when it was seen
     * @param offset a broker that has applied the log up to here knows of it
     */
    record Owed(int slot, long sinceNs, long dueNs, long offset) {}

    /** What one broker owes. */
    private static final class Debts {
        final Map<Integer, Owed> bySlot = new HashMap<>();
        /** Those whose deadline has not passed. */
        final NavigableSet<Owed> inTime = new TreeSet<>(BY_DEADLINE);
    }

    private final LongSupplier clusterTimeoutMs;
    private final Map<Integer, Debts> byBroker = new HashMap<>();

    /** @param clusterTimeoutMs the release timeout of resources without one of their own, as of now */
    Releases(LongSupplier clusterTimeoutMs) {
        this.clusterTimeoutMs = clusterTimeoutMs;
    }

    void start(MetadataImage image, long nowNs) {
        byBroker.clear();
        PrimitiveIterator.OfInt unsettled = image.sets().unsettled();
        while (unsettled.hasNext()) {
            add(image.partitionAt(unsettled.nextInt()), image.nextOffset(), nowNs);
        }
    }

    /** @param ended hears of each release that is no longer owed, since when it was */
    void follow(Applied applied, long nowNs, LongConsumer ended) {
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (releasing(before) != releasing(after)) {
                if (before != null) {
                    remove(before, ended);
                }
                if (after != null) {
                    add(after, applied.after().nextOffset(), nowNs);
                }
            }
        }
    }

    private static int releasing(@Nullable PartitionState state) {
        return state == null ? PartitionState.NONE : state.releasing();
    }

    private void add(PartitionState state, long offset, long nowNs) {
        if (state.isHandingOver()) {
            long timeoutNs = state.resource().releaseTimeoutMs(clusterTimeoutMs.getAsLong()) * 1_000_000;
            Owed owed = new Owed(state.slot(), nowNs, nowNs + timeoutNs, offset);
            Debts debts = byBroker.computeIfAbsent(state.releasing(), broker -> new Debts());
            debts.bySlot.put(state.slot(), owed);
            debts.inTime.add(owed);
        }
    }

    private void remove(PartitionState state, LongConsumer ended) {
        Debts debts = byBroker.get(state.releasing());
        Owed owed = debts == null ? null : debts.bySlot.remove(state.slot());
        if (debts != null && owed != null) {
            debts.inTime.remove(owed);
            ended.accept(owed.sinceNs());
            if (debts.bySlot.isEmpty()) {
                byBroker.remove(state.releasing());
            }
        }
    }

    /** Brokers that have something to release. */
    List<Integer> brokers() {
        return byBroker.isEmpty() ? List.of() : new ArrayList<>(byBroker.keySet());
    }

    /** The releases of the broker whose deadline has passed since the last call. */
    List<Owed> takeMissed(int broker, long nowNs) {
        Debts debts = byBroker.get(broker);
        List<Owed> missed = new ArrayList<>();
        while (debts != null && nextDueNs(broker) <= nowNs) {
            missed.add(debts.inTime.pollFirst());
        }
        return missed;
    }

    /** True while the broker owes a release that {@link #takeMissed} has returned. */
    boolean isLate(int broker) {
        Debts debts = byBroker.get(broker);
        return debts != null && debts.inTime.size() < debts.bySlot.size();
    }

    /** The broker's next deadline; {@link Long#MAX_VALUE} if it has none. */
    long nextDueNs(int broker) {
        Debts debts = byBroker.get(broker);
        return debts == null || debts.inTime.isEmpty()
                ? Long.MAX_VALUE
                : debts.inTime.first().dueNs();
    }
}
