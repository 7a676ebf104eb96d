package io.muster.task;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits how many threads do bulk computation at once. The operating system shares the processors equally among runnable threads, so
 * hundreds of them would starve the I/O threads that carry heartbeats. Slots are granted in order of arrival. Thread-safe.
 *
 * <p>A slot that is held for longer than {@link #EXPIRY} no longer counts, so a holder that blocks cannot stop the others.
 */
public final class ComputeSlots {
    static final Duration EXPIRY = Duration.ofSeconds(1);

    private static final int PROCESSORS_MIN = 2;

    /** Shared by all members of this JVM. There are two for each processor, because the holders compete with the I/O threads. */
    public static final ComputeSlots SHARED = new ComputeSlots(
            2 * Math.max(PROCESSORS_MIN, Runtime.getRuntime().availableProcessors()), System::nanoTime);

    /** For the turns of agents that have no slot of {@link #SHARED}. */
    public static final ComputeSlots TURNS = new ComputeSlots(SHARED.slots, System::nanoTime);

    private final int slots;
    private final LongSupplier clock;
    private final Set<Slot> waiting = new LinkedHashSet<>();
    /** Oldest first; without those that have expired. */
    private final Set<Slot> holding = new LinkedHashSet<>();

    /** Creates so many slots; {@code clock} gives monotonic nanoseconds. */
    public ComputeSlots(int slots, LongSupplier clock) {
        this.slots = slots;
        this.clock = clock;
    }

    /**
     * A slot that is not requested yet.
     *
     * @param onGranted wakes the user of the slot; called on any thread, and must return at once
     */
    public Slot slot(Runnable onGranted) {
        return new Slot(onGranted);
    }

    /** Wakes the users outside the lock: a woken thread often preempts this one, and the others would then queue behind the lock. */
    private void grantAfter(Runnable change) {
        List<Slot> granted = new ArrayList<>();
        synchronized (this) {
            change.run();
            long nowNs = clock.getAsLong();
            holding.removeIf(slot -> nowNs - slot.grantedNs > EXPIRY.toNanos());
            for (Iterator<Slot> queue = waiting.iterator(); queue.hasNext() && holding.size() < slots; ) {
                Slot next = queue.next();
                queue.remove();
                holding.add(next);
                next.grantedNs = nowNs;
                next.isGranted = true;
                granted.add(next);
            }
        }
        granted.forEach(slot -> slot.onGranted.run());
    }

    /** One user's slot, which it may acquire and release repeatedly. */
    public final class Slot {
        private final Runnable onGranted;
        private volatile boolean isGranted;
        private long grantedNs;

        private Slot(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /** True if the slot is held. Otherwise it is requested: call again when it is granted, and at least once a second. */
        public boolean tryAcquire() {
            if (!isGranted) {
                grantAfter(() -> {
                    if (!isGranted) {
                        waiting.add(this);
                    }
                });
            }
            return isGranted;
        }

        /** Releases the slot, or withdraws the request for it. */
        public void release() {
            grantAfter(() -> {
                isGranted = false;
                waiting.remove(this);
                holding.remove(this);
            });
        }
    }
}
