package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Partitions of one resource that are equally heavy, apart from reported loads. They are shared out
 * together. Most resources are one group. Co-located partitions are in no group: they go with their anchors, and make these heavier. Many
 * small resources together form one group, a {@linkplain ResourcePools pool}. Immutable.
 */
public final class PartitionGroup {
    private final Resource resource;
    private final long weight;
    /** In order; null if these are all partitions of the resource. */
    private final int @Nullable [] numbers;

    /** Of a pool, in order; otherwise null. */
    private final int @Nullable [] pooledSlots;

    private PartitionGroup(Resource resource, long weight, int @Nullable [] numbers) {
        this(resource, weight, numbers, null);
    }

    private PartitionGroup(Resource resource, long weight, int @Nullable [] numbers, int @Nullable [] pooledSlots) {
        this.pooledSlots = pooledSlots;
        this.resource = resource;
        this.weight = weight;
        this.numbers = numbers;
    }

    public static PartitionGroup whole(Resource resource) {
        return new PartitionGroup(resource, weight(resource), null);
    }

    public static PartitionGroup single(PartitionState state) {
        return new PartitionGroup(state.resource(), 0, new int[] {state.partition()});
    }

    /** Resources that are placed by the same rules; the first stands for all. */
    static PartitionGroup pool(List<Resource> resources) {
        BitSet slots = new BitSet();
        for (Resource each : resources) {
            for (int p = 0; p < each.partitions(); p++) {
                slots.set(each.slotOf(p));
            }
        }
        Resource first = resources.get(0);
        return new PartitionGroup(first, weight(first), null, slots.stream().toArray());
    }

    private static long weight(Resource resource) {
        return (long) resource.policy().weight() * LoadSteps.NORMAL;
    }

    /** All partitions of an image that are placed on their own, in the order of their resources. */
    public static List<PartitionGroup> of(MetadataImage image) {
        ResourcePools pools = new ResourcePools(image);
        Separation separation = new Separation(image);
        List<PartitionGroup> groups = of(
                image,
                image.resources(),
                resource -> separation.neighbours(resource.id()).isEmpty() && pools.offer(resource));
        groups.addAll(pools.groups());
        groups.sort(Comparator.comparing(group -> group.resource.name()));
        return groups;
    }

    /** The resources whose groups may be heavier than a normal partition of {@code resource}, and those that go with them. */
    public static Set<Resource> possiblyHeavier(MetadataImage image, Resource resource) {
        Set<Resource> found = new TreeSet<>(Comparator.comparing(Resource::name));
        found.addAll(image.resourceIndex().heavierThan(resource.policy().weight()));
        for (Resource follower : image.resourceIndex().colocated()) {
            found.add(follower);
            image.resource(follower.affinity().colocatedWith()).ifPresent(found::add);
        }
        return found;
    }

    /**
     * The groups of some resources.
     *
     * @param isPooled is offered each resource that none is co-located with; true leaves it out
     */
    public static List<PartitionGroup> of(
            MetadataImage image, Iterable<Resource> resources, Predicate<Resource> isPooled) {
        Map<Long, List<Resource>> followers = Colocation.followers(image);
        List<PartitionGroup> groups = new ArrayList<>();
        for (Resource resource : resources) {
            if (Colocation.isFollower(image, resource)) {
                continue;
            }
            if (followers.containsKey(resource.id())) {
                groups.addAll(anchors(resource, followers.get(resource.id())));
            } else if (!isPooled.test(resource)) {
                groups.add(whole(resource));
            }
        }
        return groups;
    }

    /** The partitions of a resource with all that go with them. */
    private static List<PartitionGroup> anchors(Resource resource, List<Resource> followers) {
        if (resource.partitions() > 0
                && followers.stream().allMatch(follower -> follower.partitions() >= resource.partitions())) {
            long weight = weight(resource);
            for (Resource follower : followers) {
                weight += weight(follower);
            }
            return List.of(new PartitionGroup(resource, weight, null));
        }
        TreeMap<Long, BitSet> byWeight = new TreeMap<>();
        for (int p = 0; p < resource.partitions(); p++) {
            long weight = weight(resource);
            for (Resource follower : followers) {
                weight += p < follower.partitions() ? weight(follower) : 0;
            }
            byWeight.computeIfAbsent(weight, each -> new BitSet()).set(p);
        }
        List<PartitionGroup> groups = new ArrayList<>();
        byWeight.forEach((weight, numbers) -> groups.add(new PartitionGroup(
                resource, weight, byWeight.size() == 1 ? null : numbers.stream().toArray())));
        return groups;
    }

    public Resource resource() {
        return resource;
    }

    /** Number of partitions that exist. */
    public int size() {
        if (pooledSlots != null) {
            return pooledSlots.length;
        }
        return numbers == null ? resource.partitions() : numbers.length;
    }

    /** The number of the {@code i}-th partition, unless this is a pool. */
    public int number(int i) {
        return numbers == null ? i : numbers[i];
    }

    public int slot(int i) {
        return pooledSlots == null ? resource.slotOf(number(i)) : pooledSlots[i];
    }

    /** The position of a partition; negative if it is in another group. */
    public int indexOf(PartitionState state) {
        if (pooledSlots != null) {
            return Arrays.binarySearch(pooledSlots, state.slot());
        }
        return state.resource().id() == resource.id() ? indexOf(state.partition()) : -1;
    }

    /** The position of a partition, given by its number, unless this is a pool; negative if it is in another group. */
    public int indexOf(int number) {
        return numbers == null ? number : Arrays.binarySearch(numbers, number);
    }

    public boolean isPool() {
        return pooledSlots != null;
    }

    /** How heavy each partition is, in ten thousandths of a normal one. */
    public long weight() {
        return weight;
    }

    /** The load of a number of replicas; the unit is a replica of normal weight. */
    public double load(long replicas) {
        return replicas * (double) weight / LoadSteps.NORMAL / LoadSteps.NORMAL;
    }

    /** The load of all replicas that the partitions are to have, those included that are yet to be created. */
    public double load() {
        long partitions = isPart() || isPool() ? size() : resource.planned();
        return load(partitions * resource.replicationFactor());
    }

    /** How many replicas each broker holds. */
    public int[] replicas(MetadataImage image, BrokerIndex brokers) {
        int[] held = new int[brokers.size()];
        if (!isPart() && !isPool()) {
            Arrays.setAll(held, b -> image.work(brokers.id(b)).replicasIn(resource));
            return held;
        }
        for (int p = 0; p < size(); p++) {
            PartitionState state = image.partitionAt(slot(p));
            for (int i = 0; i < state.replicaCount(); i++) {
                int b = brokers.indexOf(state.replica(i));
                if (b >= 0) {
                    held[b]++;
                }
            }
        }
        return held;
    }

    /** True if these are not all partitions of the resource. */
    public boolean isPart() {
        return numbers != null;
    }
}
