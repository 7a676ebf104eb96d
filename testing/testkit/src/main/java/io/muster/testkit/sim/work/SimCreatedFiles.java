package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/** The record on a simulated disk, where each change is durable at once. Not thread-safe. */
record SimCreatedFiles(Set<Map.Entry<Long, Integer>> onDisk) implements CreatedFiles {
    private static Map.Entry<Long, Integer> key(Partition partition) {
        return Map.entry(partition.resourceId(), partition.number());
    }

    @Override
    public boolean contains(Partition partition, boolean ifUnknown) {
        return onDisk.contains(key(partition));
    }

    @Override
    public void reset(Collection<Partition> partitions) {
        onDisk.clear();
        partitions.forEach(partition -> set(partition, true));
    }

    @Override
    public void set(Partition partition, boolean isCreated) {
        if (isCreated) {
            onDisk.add(key(partition));
        } else {
            onDisk.remove(key(partition));
        }
    }
}
