package io.muster.agent.core.lease;

import io.muster.logging.SafeLogger;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that goes on while the machine is suspended. {@link System#nanoTime} stops then (a closed laptop, a guest that
 * its hypervisor has paused), so a lease would still look valid here after the cluster has counted it as expired.
 *
 * <p>Two other clocks show the suspended time: the time since boot, where the system tells it, and the wall clock, which is corrected
 * afterwards even if the guest cannot see that it was paused. When one of them is ahead of {@code nanoTime} by more than {@link
 * #TOLERANCE_NS}, the difference is added. A wall clock that was only set forward looks the same, and shortens the
 * lease by the step. A wall clock that is set back changes nothing.
 *
 * <p>Thread-safe and lock-free, because guards and lease renewals share it; mostly two clock reads. Each caller compares the clocks
 * itself, so it never depends on another thread that has seen a suspension and has not published it yet.
 */
public final class SuspendAwareClock implements LeaseClock {
    /** Differences up to this are ignored: the clocks are read one after the other, and some tick every 10 ms. */
    static final long TOLERANCE_NS = 50_000_000;
    /** How often the time since boot is read, which costs a system call. */
    private static final long LOOK_EVERY_NS = 200_000_000;
    /** How often a difference within the tolerance is discarded, so that slow drift of the wall clock does not add up. */
    private static final long DISCARD_EVERY_NS = 60_000_000_000L;
    /** The longest suspension that is counted, so that no step of the wall clock overflows this one. */
    private static final long LONGEST_NS = 10L * 365 * 86_400_000_000_000L;

    private static final long UNKNOWN = Long.MIN_VALUE;
    private static final SafeLogger LOG = SafeLogger.of(SuspendAwareClock.class);

    private final LongSupplier nanos;
    private final LongSupplier wallMs;
    private final LongSupplier bootNs;
    private final AtomicReference<Reference> reference;
    private final AtomicLong loggedNs = new AtomicLong();

    /**
     * The offsets of the other clocks from {@code nanos} that {@code sleptNs} accounts for.
     *
     * @param lookedNs {@code nanos} just before the time since boot was last read
     * @param discardedNs {@code nanos} when drift was last discarded
     */
    private record Reference(long wallOffsetNs, long bootOffsetNs, long sleptNs, long lookedNs, long discardedNs) {}

    /**
     * The offset of another clock from {@code nanos}. A thread may stop between two reads, so only bounds are known.
     *
     * @param highNs {@link #UNKNOWN} if the clock could not be read
     */
    private record Offset(long lowNs, long highNs) {
        /** The least growth since {@code knownNs}, so a stopped thread never looks like a suspension. */
        long aheadNs(long knownNs) {
            return highNs == UNKNOWN || knownNs == UNKNOWN ? 0 : lowNs - knownNs;
        }

        /** The next known offset. It grows only by {@code accountedNs}, so the next read finds what this one has missed. */
        long follow(long knownNs, long accountedNs) {
            if (knownNs == UNKNOWN) {
                return highNs;
            }
            return knownNs + (highNs == UNKNOWN ? accountedNs : Math.min(accountedNs, highNs - knownNs));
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
        this.reference = new AtomicReference<>(new Reference(UNKNOWN, UNKNOWN, 0, 0, nanos.getAsLong()));
        look();
    }

    @Override
    public long getAsLong() {
        Reference known = known();
        long nowNs = nanos.getAsLong();
        long aheadNs = wallNs() - nowNs - known.wallOffsetNs();
        boolean agrees = aheadNs >= -TOLERANCE_NS && aheadNs <= TOLERANCE_NS;
        return agrees && nowNs - known.lookedNs() < LOOK_EVERY_NS ? nowNs + known.sleptNs() : look();
    }

    @Override
    public long toNanoTime(long atNs) {
        return atNs - known().sleptNs();
    }

    /** Logs the suspensions since the last call. A read of the clock does not, because the application's logger may block. */
    public void logSuspensions() {
        long sleptNs = known().sleptNs();
        long newNs = sleptNs - loggedNs.getAndAccumulate(sleptNs, Math::max);
        if (newNs > 0) {
            LOG.warn(
                    "This machine was suspended for {} ms, or its wall clock was set forward by that much. That time counts "
                            + "against the lease; if it has expired, the next heartbeat starts a new one.",
                    newNs / 1_000_000);
        }
    }

    private Reference known() {
        return Objects.requireNonNull(reference.get());
    }

    private long wallNs() {
        return wallMs.getAsLong() * 1_000_000;
    }

    /**
     * Compares all clocks, and returns the time. A stop between the reads makes a suspension look shorter by its own length. The result
     * includes that stop, because it uses the last read of {@code nanos}.
     */
    private long look() {
        while (true) {
            Reference known = known();
            long firstNs = nanos.getAsLong();
            long wallReadNs = wallNs();
            long bootReadNs = bootNs.getAsLong();
            long lastNs = nanos.getAsLong();
            Offset wall = new Offset(wallReadNs - lastNs, wallReadNs - firstNs);
            Offset boot = new Offset(bootReadNs - lastNs, bootReadNs < 0 ? UNKNOWN : bootReadNs - firstNs);

            long aheadNs = Math.max(wall.aheadNs(known.wallOffsetNs()), boot.aheadNs(known.bootOffsetNs()));
            boolean hasSlept = aheadNs > TOLERANCE_NS;
            boolean discards = !hasSlept && firstNs - known.discardedNs() >= DISCARD_EVERY_NS;
            long accountedNs = hasSlept ? aheadNs : discards ? TOLERANCE_NS : 0;
            Reference next = new Reference(
                    wall.follow(known.wallOffsetNs(), accountedNs),
                    boot.follow(known.bootOffsetNs(), accountedNs),
                    known.sleptNs() + (hasSlept ? Math.min(aheadNs, LONGEST_NS) : 0),
                    firstNs,
                    accountedNs > 0 ? firstNs : known.discardedNs());
            // The thread that came first may have read the clocks before the suspension, so a loser that saw one reads
            // again.
            if (reference.compareAndSet(known, next) || !hasSlept) {
                return lastNs + next.sleptNs();
            }
        }
    }
}
