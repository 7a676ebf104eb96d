package io.muster.testkit.witness;

/**
 * A time in which nobody acted for a partition.
 *
 * @param partition the partition
 * @param nanos how long
 * @param before the last effect before it, as in the journal
 * @param after the first effect after it
 */
public record JournalGap(WitnessedPartition partition, long nanos, String before, String after) {}
