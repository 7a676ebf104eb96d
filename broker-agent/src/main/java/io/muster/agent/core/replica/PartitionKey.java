package io.muster.agent.core.replica;

import io.muster.agent.Partition;

/** A partition as the controller's messages name it. */
public record PartitionKey(long resourceId, int number) {
    public static PartitionKey of(Partition partition) {
        return new PartitionKey(partition.resourceId(), partition.number());
    }
}
