package io.muster.testkit.witness;

/**
 * The node that currently serves a partition, as seen by the sink. Times are {@link System#nanoTime} of the sink's
 * process, at arrival.
 *
 * @param partition the partition
 * @param node node id of the latest owner
 * @param epoch its leader epoch
 * @param firstNanos its first accepted beat
 * @param lastNanos its latest accepted beat
 */
public record Service(WitnessedPartition partition, int node, long epoch, long firstNanos, long lastNanos) {}
