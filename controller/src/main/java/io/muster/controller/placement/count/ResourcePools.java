package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.Handlers;
import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects small resources that are placed by the same rules, so that balance shares them out as one {@link PartitionGroup}. That evens
 * out their leaders, and a round then costs as much as for one resource with as many partitions. Not thread-safe.
 */
final class ResourcePools {
    /** So many resources of one partition form a pool. They have no spread of their own to lose. */
    static final int SINGLES_MIN = 16;

    /** So many small resources of any size form a pool. Balance then no longer spreads each of them over the brokers. */
    static final int SMALL_MIN = 256;

    /** A resource is small up to so many partitions, or one for each broker if that is more. */
    private static final int SMALL_PARTITIONS = 16;

    private final int partitionsMax;
    private final Handlers handlers;
    private final Map<Rules, List<Resource>> alike = new LinkedHashMap<>();

    /** Everything of a resource that planning reads; {@code replacementDelayMs} is -1 for the cluster's. */
    private record Rules(
            int replicas,
            int weight,
            Map<String, String> requiredTags,
            List<Integer> namedBy,
            boolean isLimitedByLists,
            long replacementDelayMs) {
        static Rules of(Resource resource, Handlers handlers) {
            FailurePolicy failures = resource.policy().failures();
            return new Rules(
                    resource.replicationFactor(),
                    resource.policy().weight(),
                    resource.requiredTags(),
                    handlers.naming(resource),
                    handlers.isLimitedByLists(resource),
                    failures.hasReplacementDelayMs() ? failures.getReplacementDelayMs() : -1);
        }
    }

    ResourcePools(MetadataImage image) {
        this.partitionsMax = Math.max(SMALL_PARTITIONS, image.brokerCount());
        this.handlers = new Handlers(image);
    }

    /** Takes a resource that no affinity concerns; false if it is too large or incomplete. */
    boolean offer(Resource resource) {
        if (resource.partitions() > partitionsMax || !resource.isComplete()) {
            return false;
        }
        alike.computeIfAbsent(Rules.of(resource, handlers), rules -> new ArrayList<>())
                .add(resource);
        return true;
    }

    /** The groups of all resources that were taken. */
    List<PartitionGroup> groups() {
        List<PartitionGroup> groups = new ArrayList<>();
        for (List<Resource> resources : alike.values()) {
            if (resources.size() >= SMALL_MIN) {
                groups.add(PartitionGroup.pool(resources));
                continue;
            }
            List<Resource> singles = resources.stream()
                    .filter(resource -> resource.partitions() == 1)
                    .toList();
            boolean poolsSingles = singles.size() >= SINGLES_MIN;
            if (poolsSingles) {
                groups.add(PartitionGroup.pool(singles));
            }
            resources.stream()
                    .filter(resource -> !poolsSingles || resource.partitions() > 1)
                    .forEach(resource -> groups.add(PartitionGroup.whole(resource)));
        }
        return groups;
    }
}
