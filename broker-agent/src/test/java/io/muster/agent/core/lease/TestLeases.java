package io.muster.agent.core.lease;

/** Leases for tests of other packages. In the product, only {@link LeaseKeeper} begins and extends them. */
public final class TestLeases {
    private TestLeases() {}

    public static Lease lease(LeaseClock clock, long untilNanos) {
        return new Lease(clock, untilNanos, 0);
    }

    /** A tenure without a grace period. */
    public static Tenure tenure(LeaseClock clock, Lease first) {
        return new Tenure(clock, first, 0);
    }

    public static boolean extend(Lease lease, long untilNanos) {
        return lease.extend(untilNanos);
    }
}
