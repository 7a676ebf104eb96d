package io.muster.metadata.image;

import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one batch changed.
 *
 * @param partitions every partition that was changed, created or deleted, each at most once
 * @param brokers every broker that was changed, added or removed
 * @param created created resources
 * @param altered resources with a new policy
 * @param removed deleted resources
 * @param suspects slots of existing partitions whose {@linkplain MetadataImage#suspect suspicion} changed
 */
public record ImageDelta(
        List<PartitionChange> partitions,
        List<BrokerChange> brokers,
        List<Resource> created,
        List<Resource> altered,
        List<Resource> removed,
        List<Integer> suspects) {

    /** A partition before and after; null before it existed, null after it was deleted. */
    public record PartitionChange(
            @Nullable PartitionState before, @Nullable PartitionState after) {}

    /** A broker before and after; null before it was registered, null after it was removed. */
    public record BrokerChange(
            @Nullable Broker before, @Nullable Broker after) {}

    public boolean isEmpty() {
        return partitions.isEmpty() && brokers.isEmpty() && created.isEmpty() && altered.isEmpty() && removed.isEmpty();
    }
}
