package io.muster.metadata.image;

import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Resource;
import java.util.Map;
import java.util.Set;

/**
 * Estimates the heap that metadata takes on a voter, in bytes. Text counts twice, because a snapshot for a client holds a full copy of it.
 * Only what operators and applications ask for counts, so a failover or a move never changes the size. Stateless.
 */
public final class MetadataSize {
    /** The objects around one tag, property or endpoint. */
    public static final int LABEL_BYTES = 128;

    private static final int RESOURCE_BYTES = 768;
    private static final int PARTITION_BYTES = 92;
    private static final int REPLICA_BYTES = 6;
    private static final int BROKER_BYTES = 2_048;
    private static final int CHECKPOINT_BYTES = 160;

    private MetadataSize() {}

    /** Includes the partitions that are still to be created or deleted. */
    public static long of(Resource resource) {
        long partitions = Math.max(resource.partitions(), resource.planned());
        return RESOURCE_BYTES
                + of(resource.name())
                + of(resource.requiredTags())
                + of(resource.policy().properties())
                + partitions * (PARTITION_BYTES + (long) REPLICA_BYTES * resource.replicationFactor());
    }

    public static long of(Broker broker) {
        return ofRegistration(broker.host(), broker.configuredRack(), broker.configuredTags(), broker.endpoints())
                + of(broker.version().getName())
                + of(broker.orderedTraits())
                + of(broker.workload())
                + ofNames(broker.entries().keySet());
    }

    public static long of(HandledResources workload) {
        return ofNames(workload.names());
    }

    /** Of handled resources, or of entries. */
    public static long ofNames(Set<String> names) {
        return names.stream().mapToLong(name -> LABEL_BYTES / 2 + of(name)).sum();
    }

    public static long of(BrokerTraitsRecord traits) {
        return of(traits.getRack()) + of(traits.getTags().getTagsMap());
    }

    /** Rounds the value up to a power of two, so that a cursor which gains a digit rarely meets a full quota. */
    public static long ofCheckpoint(int valueBytes) {
        return CHECKPOINT_BYTES + 4L * Integer.highestOneBit(Math.max(16, valueBytes) - 1);
    }

    private static long of(Map<String, String> labels) {
        long bytes = 0;
        for (Map.Entry<String, String> label : labels.entrySet()) {
            bytes += LABEL_BYTES + of(label.getKey()) + of(label.getValue());
        }
        return bytes;
    }

    private static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return 5L * text.length(); // at most two bytes in a string, and three in UTF-8
            }
        }
        return 2L * text.length();
    }

    public static long ofRegistration(
            String host, String rack, Map<String, String> tags, Map<String, String> endpoints) {
        return BROKER_BYTES + of(host) + of(rack) + of(tags) + of(endpoints);
    }
}
