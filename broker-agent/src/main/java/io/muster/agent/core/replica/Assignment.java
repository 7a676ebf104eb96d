package io.muster.agent.core.replica;

import io.muster.agent.Partition;
import io.muster.metadata.image.PartitionState;
import org.jspecify.annotations.Nullable;

/**
 * What the image says about one partition that concerns this broker.
 *
 * @param partition its name
 * @param state its state in the image; null when the image no longer has it
 * @param strikes owners in a row that failed while leading it; 0 when the partition is not suspected
 * @param unconfirmed it is durable and has had no leader since a restore or a recovery, so the image may be wrong about its data
 * @param deleted its resource was deleted
 */
public record Assignment(
        Partition partition, @Nullable PartitionState state, int strikes, boolean unconfirmed, boolean deleted) {}
