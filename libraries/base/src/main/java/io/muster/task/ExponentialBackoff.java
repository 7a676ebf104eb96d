package io.muster.task;

import java.util.random.RandomGenerator;

/**
 * A delay that doubles with each consecutive failure. The caller chooses the unit and counts the failures. It uses no clock or thread, so
 * deterministic code can use it.
 *
 * @param initial the delay after the first failure
 * @param max the limit of every delay, including the first
 */
public record ExponentialBackoff(long initial, long max) {
    public ExponentialBackoff {
        if (initial < 0 || max < 0) {
            throw new IllegalArgumentException("A backoff must not be negative: initial " + initial + ", max " + max);
        }
    }

    /** The delay after this many consecutive failures; zero before the first. */
    public long delay(int failures) {
        if (failures <= 0) {
            return 0;
        }
        int doublings = Math.min(failures - 1, Long.SIZE - 1);
        return initial > (max >> doublings) ? max : initial << doublings;
    }

    /** Between half and all of {@link #delay(int)}, so that clients that failed together do not retry together. */
    public long delay(int failures, RandomGenerator jitter) {
        long delay = delay(failures);
        return delay - jitter.nextLong(delay / 2 + 1);
    }
}
