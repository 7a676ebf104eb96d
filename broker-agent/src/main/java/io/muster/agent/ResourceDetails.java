package io.muster.agent;

import java.util.Map;

/**
 * The metadata of a resource. Immutable.
 *
 * @param name its name
 * @param partitions the partition count
 * @param replicas the target replica count of each partition
 * @param isDurable true if only a ready replica may lead
 * @param requiredTags tags that a broker must have to get a replica
 * @param properties application-defined properties, set with {@code muster resources create --property retention=7d}; Muster only stores them
 */
public record ResourceDetails(
        String name,
        int partitions,
        int replicas,
        boolean isDurable,
        Map<String, String> requiredTags,
        Map<String, String> properties) {
    public ResourceDetails {
        requiredTags = Map.copyOf(requiredTags);
        properties = Map.copyOf(properties);
    }
}
