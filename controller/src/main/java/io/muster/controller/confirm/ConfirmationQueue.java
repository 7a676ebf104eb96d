package io.muster.controller.confirm;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What arrived and waits for proof that this controller still led afterwards: an entry that was handed in after the arrival and applied
 * in the controller's own term. Any entry of the decision loop serves; when none is due, a barrier is appended, at most one in each gap
 * however many wait. {@link #add} comes from any thread, the rest from one.
 *
 * @param <T> what waits
 */
public final class ConfirmationQueue<T extends ConfirmationQueue.Arrival> {
    /** Barriers under way; when so many are stuck, more do not help. */
    private static final int MAX_BARRIERS_IN_FLIGHT = 8;

    /** The gap between two barriers after {@link #hurry}. */
    private static final long SHORT_GAP_NS = 20_000_000;

    private final Appends appends;
    private final long epoch;
    private final LongSupplier gapNs;
    /** In the order of arrival, nearly. */
    private final ConcurrentLinkedQueue<T> waiting = new ConcurrentLinkedQueue<>();

    private volatile long newestNs;
    private volatile long lastBarrierNs;
    private volatile boolean hurried;
    private volatile long ledAtNs;

    /** Something that arrived. */
    public interface Arrival {
        /** When, on the monotonic clock. */
        long arrivalNs();
    }

    /**
     * @param epoch the controller's epoch, for which the queue is made
     * @param gapNs least time between two barriers, as of now
     */
    public ConfirmationQueue(Appends appends, long epoch, LongSupplier gapNs, long nowNs) {
        this.appends = appends;
        this.epoch = epoch;
        this.gapNs = gapNs;
        this.newestNs = nowNs;
        this.ledAtNs = nowNs - 1;
        this.lastBarrierNs = nowNs - 2 * gapNs.getAsLong();
    }

    /** True if nothing waited before: then {@link #barrierIfNeeded} is due sooner than it was. */
    public boolean add(T arrival) {
        boolean isFirst = waiting.isEmpty();
        if (arrival.arrivalNs() - newestNs > 0) {
            newestNs = arrival.arrivalNs();
        }
        waiting.add(arrival);
        return isFirst;
    }

    /** What was added last must not wait for the usual gap between two barriers. */
    public void hurry() {
        hurried = true;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Confirms the arrivals up to {@code atNs} without a write, on other proof that this controller still led then. Any thread. */
    public void confirm(long atNs) {
        ledAtNs = atNs;
    }

    /** Takes the next that is confirmed; null if there is none. */
    public @Nullable T pollConfirmed() {
        T head = waiting.peek();
        return head != null && (head.arrivalNs() - appends.confirmedNs() <= 0 || head.arrivalNs() - ledAtNs <= 0)
                ? waiting.poll()
                : null;
    }

    /** One barrier serves all that wait; any entry of the decision loop does as well. */
    public void barrierIfNeeded(long nowNs) {
        if (needsBarrier(nowNs)
                && nowNs - lastBarrierNs >= barrierGapNs()
                && appends.barriersInFlight() < MAX_BARRIERS_IN_FLIGHT) {
            hurried = false;
            lastBarrierNs = nowNs;
            appends.barrier(epoch, nowNs);
        }
    }

    private long barrierGapNs() {
        return hurried ? Math.min(SHORT_GAP_NS, gapNs.getAsLong()) : gapNs.getAsLong();
    }

    private boolean needsBarrier(long nowNs) {
        if (waiting.isEmpty()) {
            return false;
        }
        boolean covered = newestNs - appends.lastAppendNs() <= 0;
        boolean stuck = nowNs - appends.lastAppendNs() >= gapNs.getAsLong();
        return !covered || stuck;
    }

    /** When {@link #barrierIfNeeded} is due; {@link Long#MAX_VALUE} for never. */
    public long nextNs(long nowNs) {
        if (waiting.isEmpty() || appends.barriersInFlight() >= MAX_BARRIERS_IN_FLIGHT) {
            return Long.MAX_VALUE;
        }
        long gap = gapNs.getAsLong();
        long dueNs = lastBarrierNs + barrierGapNs();
        return needsBarrier(nowNs) ? dueNs : Math.max(dueNs, appends.lastAppendNs() + gap);
    }
}
