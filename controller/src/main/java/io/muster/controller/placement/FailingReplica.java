package io.muster.controller.placement;

/**
 * A replica that is being added, and whose {@code prepare} keeps failing.
 *
 * @param slot the partition
 * @param broker the broker's id
 */
public record FailingReplica(int slot, int broker) {}
