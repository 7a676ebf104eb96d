package io.muster.testkit.sim.world;

/**
 * The processor time of one process. Each event costs some, and an event that finds the budget used up waits. So whatever causes more
 * events, such as retries, delays everything else. Not thread-safe.
 */
public final class CpuBudget {
    private static final long USUAL_COST_NS = 10_000;

    /** So much work may be done in one instant; a short burst then needs no events of its own. */
    private static final long BURST_NS = 5_000_000;

    private long costNs = USUAL_COST_NS;
    private long busyUntilNs;

    /** From now on each event takes this long. */
    public void starve(long eventCostNs) {
        costNs = eventCostNs;
    }

    /** Events take their usual time again. Those that wait must still be processed. */
    public void heal() {
        costNs = USUAL_COST_NS;
    }

    public boolean isStarved() {
        return costNs > USUAL_COST_NS;
    }

    /** How long the next event must wait; 0 if it may run now. */
    long waitNs(long nowNs) {
        return busyUntilNs - nowNs > BURST_NS ? busyUntilNs - nowNs : 0;
    }

    void spend(long nowNs) {
        busyUntilNs = Math.max(busyUntilNs, nowNs) + costNs;
    }
}
