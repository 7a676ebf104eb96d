package io.muster.metadata.image.resource;

import io.muster.log.v1.FailurePolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Totals and indexes over the resources of an image, so that a question costs no more than its answer. Not stored. Immutable. */
public final class ResourceIndex {
    public static final ResourceIndex EMPTY = new ResourceIndex();

    private final long partitions;
    private final long replicas;
    private final long weight;
    private final int pausedPartitions;

    /** By the negated number of partitions. */
    private final ResourceGroups bySize;

    /** By the negated weight. */
    private final ResourceGroups byWeight;

    private final ResourceGroups byAnchor;
    private final ResourceGroups byAvoided;
    private final ResourceGroups byReplacementDelay;
    private final ResourceGroups paused;
    private final ResourceGroups optional;

    private ResourceIndex() {
        partitions = 0;
        replicas = 0;
        weight = 0;
        pausedPartitions = 0;
        bySize = ResourceGroups.EMPTY;
        byWeight = ResourceGroups.EMPTY;
        byAnchor = ResourceGroups.EMPTY;
        byAvoided = ResourceGroups.EMPTY;
        byReplacementDelay = ResourceGroups.EMPTY;
        paused = ResourceGroups.EMPTY;
        optional = ResourceGroups.EMPTY;
    }

    private ResourceIndex(ResourceIndex old, Resource resource, boolean adds) {
        int sign = adds ? 1 : -1;
        long count = Math.max(resource.partitions(), resource.planned());
        Affinity affinity = resource.affinity();
        FailurePolicy failures = resource.policy().failures();
        partitions = old.partitions + sign * count;
        replicas = old.replicas + sign * count * resource.replicationFactor();
        weight = old.weight + sign * weightOf(resource);
        pausedPartitions = old.pausedPartitions + (resource.isPaused() ? sign * resource.partitions() : 0);
        bySize = old.bySize.with(-resource.partitions(), resource, adds);
        byWeight = old.byWeight.with(-resource.policy().weight(), resource, adds);
        byAnchor = affinity.isColocated() ? old.byAnchor.with(affinity.colocatedWith(), resource, adds) : old.byAnchor;
        byAvoided = affinity.isApart() ? old.byAvoided.with(affinity.apartFrom(), resource, adds) : old.byAvoided;
        byReplacementDelay = failures.hasReplacementDelayMs()
                ? old.byReplacementDelay.with(failures.getReplacementDelayMs(), resource, adds)
                : old.byReplacementDelay;
        paused = resource.isPaused() ? old.paused.with(0, resource, adds) : old.paused;
        optional = resource.isOptional() ? old.optional.with(0, resource, adds) : old.optional;
    }

    /** The index after a resource was created ({@code before} is null), changed, or deleted ({@code after} is null). */
    public ResourceIndex replace(@Nullable Resource before, @Nullable Resource after) {
        ResourceIndex without = before == null ? this : new ResourceIndex(this, before, false);
        return after == null ? without : new ResourceIndex(without, after, true);
    }

    /** The weight of all planned replicas of a resource, in hundredths of a normal replica. */
    public static long weightOf(Resource resource) {
        return (long) resource.planned()
                * resource.replicationFactor()
                * resource.policy().weight();
    }

    /** All partitions, including those that are still to be created. */
    public long partitions() {
        return partitions;
    }

    /** The wanted replicas of {@link #partitions}. */
    public long replicas() {
        return replicas;
    }

    /** The sum of {@link #weightOf} over all resources. */
    public long weight() {
        return weight;
    }

    /** The partitions of {@link #paused} resources. */
    public int pausedPartitions() {
        return pausedPartitions;
    }

    /** Paused resources, by name. */
    public List<Resource> paused() {
        return paused.all();
    }

    /** {@linkplain Resource#isOptional Optional} resources, by name. */
    public List<Resource> optional() {
        return optional.all();
    }

    /** The resources with the most partitions, the largest first. */
    public List<Resource> largest(int count) {
        return bySize.first(count, Long.MAX_VALUE);
    }

    /** True if the policy of any resource has another weight. */
    public boolean hasWeightOtherThan(int policyWeight) {
        return byWeight.hasKeyOtherThan(-policyWeight);
    }

    /** The resources whose policy has a greater weight. */
    public List<Resource> heavierThan(int policyWeight) {
        return byWeight.first(Integer.MAX_VALUE, -policyWeight);
    }

    /** The resources that are co-located with another. */
    public List<Resource> colocated() {
        return byAnchor.all();
    }

    /** The resources that are co-located with this one, by name. */
    public List<Resource> colocatedWith(long resourceId) {
        return byAnchor.of(resourceId);
    }

    /** The resources that are kept apart from another. */
    public List<Resource> apart() {
        return byAvoided.all();
    }

    /** The distinct replacement delays that resources have set for themselves, in milliseconds. */
    public List<Long> replacementDelaysMs() {
        return byReplacementDelay.keys();
    }
}
