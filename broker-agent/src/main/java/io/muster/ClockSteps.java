package io.muster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Finds the steps of a wall clock by comparing it with the monotonic one. Not thread-safe. */
final class ClockSteps {
    /** Less than this is taken for the time between the readings of the two clocks, until it adds up. */
    private static final Duration STEP_MIN = Duration.ofMillis(50);

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private Instant origin;

    ClockSteps(InstantSource clock, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.clock = clock;
        this.origin = origin();
    }

    private Instant origin() {
        return clock.instant().minusNanos(nanoClock.getAsLong());
    }

    /** How far the wall clock was set forward since the last call; negative if it was set back. */
    Duration take() {
        Instant now = origin();
        Duration step = Duration.between(origin, now);
        if (step.abs().compareTo(STEP_MIN) < 0) {
            return Duration.ZERO;
        }
        origin = now;
        return step;
    }
}
