package io.muster.agent.core;

import io.muster.logging.SafeLogger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that goes on while the machine is suspended. {@link System#nanoTime} stops then (a closed laptop, a guest that
 * its hypervisor has paused), so a lease would still look valid here after the cluster has counted it as expired.
 *
 * <p>Two other clocks show the suspended time: the time since boot, where the system tells it, and the wall clock, which is corrected
 * afterwards even if the guest cannot see that it was paused. When one of them is ahead of {@code nanoTime} by more than {@link
 * #TOLERANCE_NS}, the difference is added. A wall clock that was only set forward looks the same: the lease ends, and the next
 * heartbeat begins another. A wall clock that is set back changes nothing. Thread-safe; mostly two clock reads.
 */
public final class SuspendAwareClock implements LeaseClock {
    /** Differences up to this are ignored: the clocks are read one after the other, and some tick every 10 ms. */
    static final long TOLERANCE_NS = 50_000_000;
    /** How often the time since boot is read, which costs a system call. */
    private static final long LOOK_EVERY_NS = 200_000_000;
    /** A reference older than this is replaced, so that slow drift of the wall clock does not add up. */
    private static final long REFERENCE_LIFE_NS = 60_000_000_000L;

    /** If reading all clocks took longer, they are read again, a few times. */
    private static final long APART_NS = 5_000_000;

    private static final int MOST_READS = 5;
    private static final long MOST_MS = 10L * 365 * 86_400_000;
    private static final SafeLogger LOG = SafeLogger.of(SuspendAwareClock.class);

    private final LongSupplier nanos;
    private final LongSupplier wallMs;
    private final LongSupplier bootNs;
    private final AtomicLong lookAtNs = new AtomicLong();
    private volatile Reference reference;

    /** What all clocks showed at one moment, and the suspended time before it. */
    private record Reference(long nanos, long wallMs, long bootNs, long sleptNs) {
        long wallAheadNs(long nowWallMs, long nowNs) {
            long passedMs = Math.max(-MOST_MS, Math.min(nowWallMs - wallMs, MOST_MS));
            return passedMs * 1_000_000 - (nowNs - nanos);
        }

        long bootAheadNs(long nowBootNs, long nowNs) {
            return bootNs < 0 || nowBootNs < 0 ? 0 : (nowBootNs - bootNs) - (nowNs - nanos);
        }
    }

    /**
     * @param nanos as {@link System#nanoTime}
     * @param wallMs milliseconds since 1970
     * @param bootNs nanoseconds since boot, sleep included; negative where that is not known
     */
    public SuspendAwareClock(LongSupplier nanos, LongSupplier wallMs, LongSupplier bootNs) {
        this.nanos = nanos;
        this.wallMs = wallMs;
        this.bootNs = bootNs;
        long nowNs = nanos.getAsLong();
        this.reference = new Reference(nowNs, wallMs.getAsLong(), bootNs.getAsLong(), 0);
        this.lookAtNs.set(nowNs + LOOK_EVERY_NS);
    }

    @Override
    public long getAsLong() {
        long nowNs = nanos.getAsLong();
        long aheadNs = reference.wallAheadNs(wallMs.getAsLong(), nowNs);
        if (aheadNs > TOLERANCE_NS || aheadNs < -TOLERANCE_NS || nowNs - lookAtNs.get() >= 0) {
            look();
        }
        return nowNs + reference.sleptNs();
    }

    @Override
    public long toNanoTime(long atNs) {
        return atNs - reference.sleptNs();
    }

    /**
     * {@code nanos} is read last for the comparison, and first for the next reference. So a pause between the reads can make a
     * suspension look shorter, but never look like one. If the reads took long, they are repeated.
     */
    private synchronized void look() {
        Reference r = reference;
        long firstNs;
        long wall;
        long boot;
        long nowNs;
        int reads = 0;
        do {
            firstNs = nanos.getAsLong();
            wall = wallMs.getAsLong();
            boot = bootNs.getAsLong();
            nowNs = nanos.getAsLong();
        } while (nowNs - firstNs > APART_NS && ++reads < MOST_READS);
        lookAtNs.set(nowNs + LOOK_EVERY_NS);
        long wallAheadNs = r.wallAheadNs(wall, nowNs);
        long aheadNs = Math.max(wallAheadNs, r.bootAheadNs(boot, nowNs));
        if (aheadNs > TOLERANCE_NS) {
            reference = new Reference(firstNs, wall, boot, r.sleptNs() + aheadNs);
            LOG.warn(
                    "This machine was suspended for {} ms, or its wall clock was set forward by that much. That time counts "
                            + "against the lease; if it has expired, the next heartbeat starts a new one.",
                    aheadNs / 1_000_000);
        } else if (wallAheadNs < -TOLERANCE_NS || nowNs - r.nanos() >= REFERENCE_LIFE_NS) {
            reference = new Reference(firstNs, wall, boot, r.sleptNs());
        }
    }
}
