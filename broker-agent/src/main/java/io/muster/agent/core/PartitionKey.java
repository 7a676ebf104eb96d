package io.muster.agent.core;

import io.muster.agent.Partition;

/** A partition as the controller's messages name it. */
record PartitionKey(long resourceId, int number) {
    static PartitionKey of(Partition partition) {
        return new PartitionKey(partition.resourceId(), partition.number());
    }
}
