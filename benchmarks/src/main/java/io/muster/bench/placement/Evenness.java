package io.muster.bench.placement;

import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntToLongFunction;

/** The least and the most that a broker holds, relative to its fair share. Not thread-safe. */
final class Evenness {
    private double least = Double.MAX_VALUE;
    private double most;

    /** Adds one resource. */
    void add(Iterable<Integer> brokers, IntToLongFunction held, IntToDoubleFunction shares) {
        for (int id : brokers) {
            double share = shares.applyAsDouble(id);
            long has = held.applyAsLong(id);
            if (share > 0) {
                least = Math.min(least, has / share);
                most = Math.max(most, has / share);
            }
        }
    }

    /** The least and the most that a broker has of its share. */
    String range() {
        return String.format(Locale.ROOT, "%.3f–%.3f", least, most);
    }
}
