package io.muster.bench.cluster;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Finds the longest time for which any partition had no valid owner, from samples. A gap runs from the last sample before it to the first
 * after it, so it is too long by up to two sampling intervals. Not thread-safe.
 */
final class Gaps {
    private final long[] servedNs;
    private BitSet served = new BitSet();
    private long longestNs;

    /** All partitions are served at {@code nowNs}. */
    Gaps(int partitions, long nowNs) {
        servedNs = new long[partitions];
        Arrays.fill(servedNs, nowNs);
        served.set(0, partitions);
    }

    void sample(BitSet valid, long nowNs) {
        for (int partition = 0; partition < servedNs.length; partition++) {
            if (!served.get(partition) || !valid.get(partition)) {
                longestNs = Math.max(longestNs, nowNs - servedNs[partition]);
            }
            if (valid.get(partition)) {
                servedNs[partition] = nowNs;
            }
        }
        served = valid;
    }

    boolean allServed() {
        return served.cardinality() == servedNs.length;
    }

    /** Includes gaps that have not ended. */
    long longestNs() {
        return longestNs;
    }
}
