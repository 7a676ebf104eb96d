package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Which partition files the brokers' applications see, and which of those they declare. Not thread-safe. */
public final class SimFiles {
    private final Map<Partition, StoredPartition> partitions;
    private final SimFeatures features;
    private final Supplier<MetadataImage> image;
    private final SimLogs logs;

    /** @param partitions a live view */
    SimFiles(
            Map<Partition, StoredPartition> partitions,
            SimFeatures features,
            Supplier<MetadataImage> image,
            SimLogs logs) {
        this.partitions = partitions;
        this.features = features;
        this.image = image;
        this.logs = logs;
    }

    /** The files that the broker's application sees. */
    List<Partition> visible(int broker) {
        return partitions.entrySet().stream()
                .filter(each -> each.getValue().hasCopy(broker))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** True if the application has a list of its partitions, and would put this copy on it. */
    public boolean isDeclared(Partition partition, int broker) {
        return features.has(SimFeature.STORED_PARTITIONS) && isAssumed(partition, broker);
    }

    /** True if Muster takes the copy to exist after a restart, because the application sees it. */
    public boolean isAssumed(Partition partition, int broker) {
        StoredPartition stored = partitions.get(partition);
        return stored != null && stored.hasCopy(broker);
    }

    public boolean hasData(Partition partition, int broker) {
        StoredPartition stored = partitions.get(partition);
        return stored != null && stored.hasData(broker);
    }

    /** The files whose absence Muster can notice: by the application's list, or by the position of a partition that it knows to be written. */
    public List<Partition> hideable(int broker) {
        return visible(broker).stream()
                .filter(partition -> hasData(partition, broker))
                .filter(partition -> features.has(SimFeature.STORED_PARTITIONS)
                        || image.get()
                                .partition(partition.resourceId(), partition.number())
                                .filter(PartitionState::isWritten)
                                .isPresent())
                .toList();
    }

    /** The next process of a stopped broker does not see its files. */
    public void hide(int broker) {
        List<Partition> hidden = hideable(broker);
        logs.damage(broker, (partition, log) -> {});
        partitions.forEach((partition, stored) -> {
            if (hidden.contains(partition)) {
                stored.hide(broker);
            }
        });
    }

    public boolean isHiding(int broker) {
        return partitions.values().stream().anyMatch(stored -> stored.isHidden(broker));
    }

    public boolean isHidden(Partition partition, int broker) {
        StoredPartition stored = partitions.get(partition);
        return stored != null && stored.isHidden(broker);
    }

    /** The files of a stopped broker return. */
    public void show(int broker) {
        partitions.values().forEach(stored -> stored.show(broker));
    }

    /** An operator moves a file of a stopped broker away. */
    public void erase(Partition partition, int broker) {
        StoredPartition stored = partitions.get(partition);
        if (stored != null) {
            stored.erase(broker);
        }
    }
}
