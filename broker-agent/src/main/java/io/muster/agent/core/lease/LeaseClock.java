package io.muster.agent.core.lease;

import java.util.function.LongSupplier;

/** The clock that leases are measured by: monotonic nanoseconds. Thread-safe. */
@FunctionalInterface
public interface LeaseClock extends LongSupplier {
    /** The {@link System#nanoTime} at which this clock shows {@code atNs}, as far as is known now. */
    default long toNanoTime(long atNs) {
        return atNs;
    }
}
