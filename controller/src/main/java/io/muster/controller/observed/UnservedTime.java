package io.muster.controller.observed;

/** Adds up the unserved partition-seconds of all terms of this voter. Thread-safe. */
public final class UnservedTime {
    private double partitionSeconds;
    private int peak;

    synchronized void add(int partitions, long durationNs) {
        partitionSeconds += partitions * (durationNs / 1e9);
        peak = Math.max(peak, partitions);
    }

    public synchronized double partitionSeconds() {
        return partitionSeconds;
    }

    /** The most partitions that were unserved at once since the last call. */
    public synchronized int takePeak() {
        int taken = peak;
        peak = 0;
        return taken;
    }
}
