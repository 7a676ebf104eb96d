package io.muster.testkit.sim.world;

import java.util.function.LongSupplier;

/**
 * The monotonic clock of one node: it starts at any value, runs at its own rate, and stops while the machine sleeps.
 * Not thread-safe.
 */
public final class NodeClock {
    private final EventQueue queue;
    private final long startNs;
    private final long driftPpm;
    private long sleptNs;
    private long asleepSinceNs = -1;

    /**
     * @param queue true time
     * @param startNs what it shows when the run starts
     * @param driftPpm how much faster than true time it runs, in millionths
     */
    NodeClock(EventQueue queue, long startNs, long driftPpm) {
        this.queue = queue;
        this.startNs = startNs;
        this.driftPpm = driftPpm;
    }

    public long nowNs() {
        long awakeNs = (asleepSinceNs < 0 ? queue.nowNs() : asleepSinceNs) - sleptNs;
        return at(awakeNs);
    }

    /** Time since boot: like {@link #nowNs}, but including sleep. */
    public LongSupplier bootNs() {
        return () -> at(queue.nowNs());
    }

    /** Time since the start of the run, including sleep, as this node measures it. */
    public long passedNs() {
        return at(queue.nowNs()) - startNs;
    }

    private long at(long trueNs) {
        return startNs + trueNs + trueNs / 1_000_000 * driftPpm;
    }

    public boolean isAsleep() {
        return asleepSinceNs >= 0;
    }

    public void sleep() {
        if (asleepSinceNs < 0) {
            asleepSinceNs = queue.nowNs();
        }
    }

    public void wake() {
        if (asleepSinceNs >= 0) {
            sleptNs += queue.nowNs() - asleepSinceNs;
            asleepSinceNs = -1;
        }
    }

    /** True time until this clock shows {@code atNs}; never less than 0. */
    public long delayUntil(long atNs) {
        long local = atNs - nowNs();
        return local <= 0 ? 0 : (long) (local * (1_000_000.0 / (1_000_000 + driftPpm))) + 1;
    }
}
