package io.muster.agent.core.rollout;

import io.muster.agent.Partition;
import io.muster.agent.core.replica.PartitionKey;
import io.muster.client.status.RolloutGates;
import io.muster.rpc.v1.RolloutVerdict;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Evidence about partitions, limited in all and for each resource so that it fits a heartbeat. Not thread-safe. */
final class PartitionSample<E> {
    private static final int MAX = 256;

    private final Map<PartitionKey, E> entries = new LinkedHashMap<>();
    private final Map<Long, Integer> countByResource = new HashMap<>();

    @Nullable
    E get(Partition partition) {
        return entries.isEmpty() ? null : entries.get(PartitionKey.of(partition));
    }

    @Nullable
    E get(RolloutVerdict.Failure verdict) {
        return entries.get(new PartitionKey(verdict.getResourceId(), verdict.getPartition()));
    }

    /** Returns null if the partition has no entry and there is no room. */
    @Nullable
    E getOrAdd(Partition partition, Supplier<E> create) {
        E entry = get(partition);
        if (entry == null && entries.size() < MAX && !isFull(partition.resourceId())) {
            entry = create.get();
            entries.put(PartitionKey.of(partition), entry);
            countByResource.merge(partition.resourceId(), 1, Integer::sum);
        }
        return entry;
    }

    void remove(Partition partition) {
        if (entries.remove(PartitionKey.of(partition)) != null) {
            countByResource.computeIfPresent(partition.resourceId(), (id, count) -> count == 1 ? null : count - 1);
        }
    }

    boolean isFull(long resourceId) {
        return countByResource.getOrDefault(resourceId, 0) == RolloutGates.FAILURES_PER_RESOURCE_MAX;
    }

    /** The oldest first. */
    Collection<E> all() {
        return entries.values();
    }
}
