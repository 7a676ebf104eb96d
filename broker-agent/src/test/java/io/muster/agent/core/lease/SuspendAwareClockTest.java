package io.muster.agent.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuspendAwareClockTest {
    private static final long MS = 1_000_000;

    private long nanos = 5_000_000_000L;
    private long wallMs = 1_700_000_000_000L;
    private long bootNs = 9_000_000_000L;
    private boolean bootIsKnown = true;
    private SuspendAwareClock clock = made();

    private SuspendAwareClock made() {
        return new SuspendAwareClock(() -> nanos, () -> wallMs, () -> bootIsKnown ? bootNs : -1);
    }

    private void passes(long ms) {
        nanos += ms * MS;
        wallMs += ms;
        bootNs += ms * MS;
    }

    /** The monotonic clock stands still. */
    private void sleeps(long ms) {
        wallMs += ms;
        bootNs += ms * MS;
    }

    private Lease lease(long ms) {
        return new Lease(clock, clock.getAsLong() + ms * MS, 0);
    }

    @Test
    void whileAllClocksAgreeItIsTheMonotonicOne() {
        for (int i = 0; i < 100_000; i++) {
            passes(7);
            assertThat(clock.getAsLong()).isEqualTo(nanos);
        }
    }

    /** Seen on a loaded machine: its threads stand still between two reads, after any of these. */
    @Test
    void aThreadThatStandsStillBetweenTwoReadsDidNotSleep() {
        Random random = new Random(7);
        SuspendAwareClock slow = new SuspendAwareClock(
                () -> {
                    long read = nanos;
                    passes(random.nextBoolean() ? 90 : 0);
                    return read;
                },
                () -> {
                    long read = wallMs;
                    passes(random.nextBoolean() ? 90 : 0);
                    return read;
                },
                () -> {
                    long read = bootNs;
                    passes(random.nextBoolean() ? 90 : 0);
                    return read;
                });
        for (int i = 0; i < 10_000; i++) {
            slow.getAsLong();
        }
        assertThat(slow.toNanoTime(0)).as("nothing counts as slept").isZero();
    }

    /** Before and after each read of a clock, the thread may be stopped, the machine may sleep, and other threads may read the time. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noInterleavingHidesASleep(boolean knowsBoot) {
        bootIsKnown = knowsBoot;
        for (int seed = 0; seed < 20_000; seed++) {
            new Interleaving(seed).run();
        }
    }

    private final class Interleaving {
        private final int seed;
        private final Random random;
        private final long sleptBeforeNs = bootNs - nanos;
        private int eventsLeft;

        Interleaving(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        void run() {
            clock = new SuspendAwareClock(
                    () -> read(() -> nanos), () -> read(() -> wallMs), () -> read(() -> bootIsKnown ? bootNs : -1));
            for (eventsLeft = 20; eventsLeft > 0; ) {
                check();
            }
            check();
        }

        private void check() {
            long realNs = bootNs - sleptBeforeNs;
            assertThat(clock.getAsLong())
                    .as("seed %d", seed)
                    .isGreaterThanOrEqualTo(realNs - SuspendAwareClock.TOLERANCE_NS);
        }

        private long read(LongSupplier source) {
            happen();
            long value = source.getAsLong();
            happen();
            return value;
        }

        private void happen() {
            while (eventsLeft > 0 && random.nextInt(3) == 0) {
                eventsLeft--;
                switch (random.nextInt(3)) {
                    case 0 -> passes(random.nextInt(2_500));
                    case 1 -> sleeps(random.nextInt(5_000));
                    default -> check();
                }
            }
        }
    }

    /** Shown by reading: nanoTime stands still in a suspended machine, and so did the lease. */
    @Test
    void aLeaseDoesNotOutliveTheSleepOfItsMachine() {
        Lease lease = lease(2000);
        passes(500);
        assertThat(lease.holds()).isTrue();
        sleeps(3_600_000);
        assertThat(lease.holds()).isFalse();
    }

    @Test
    void whatASleepLeftOfALeaseStillHolds() {
        Lease lease = lease(2000);
        sleeps(1000);
        assertThat(lease.holds()).isTrue();
        passes(999);
        assertThat(lease.holds()).isTrue();
        passes(2);
        assertThat(lease.holds()).isFalse();
    }

    @Test
    void theTimeSinceBootIsEnoughWhenTheWallClockShowsNothing() {
        Lease lease = lease(2000);
        bootNs += 5000 * MS;
        passes(250);
        assertThat(lease.holds()).isFalse();
    }

    @Test
    void theWallClockIsEnoughWhereTheTimeSinceBootIsNotKnown() {
        bootIsKnown = false;
        clock = made();
        Lease lease = lease(2000);
        sleeps(5000);
        assertThat(lease.holds()).isFalse();
    }

    /** It looks like a guest that its hypervisor stopped with all its clocks, once somebody has set its wall clock right. */
    @Test
    void aStepForwardEndsTheLeaseAndTheNextOneHoldsAsEver() {
        Lease lease = lease(2000);
        wallMs += TimeUnit.DAYS.toMillis(1);
        assertThat(lease.holds()).isFalse();
        Lease next = lease(2000);
        passes(1999);
        assertThat(next.holds()).isTrue();
        passes(2);
        assertThat(next.holds()).isFalse();
    }

    @Test
    void aStepBackNeitherEndsALeaseNorHidesALaterSleep() {
        Lease lease = lease(2000);
        wallMs -= TimeUnit.DAYS.toMillis(1);
        passes(1000);
        assertThat(lease.holds()).isTrue();
        bootIsKnown = false;
        sleeps(2000);
        assertThat(lease.holds()).isFalse();
    }

    @Test
    void whatClocksDriftApartSlowlyIsNoSleep() {
        for (int minute = 0; minute < 1000; minute++) {
            passes(60_000);
            wallMs += 30;
            clock.getAsLong();
        }
        assertThat(clock.getAsLong()).isEqualTo(nanos);
    }

    @Test
    void applicationsReadTheEndOfALeaseOnNanoTime() {
        sleeps(5000);
        Lease lease = lease(2000);
        assertThat(lease.untilNanoTime()).isEqualTo(nanos + 2000 * MS);
    }
}
