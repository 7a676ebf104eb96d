package io.muster.controller.placement.load;

import io.muster.controller.placement.count.PartitionGroup;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourceIndex;
import io.muster.metadata.image.resource.ResourcePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * How much of each broker's capacity heavier partitions leave to lighter ones. Lighter ones are shared out by that, so that a broker
 * with a few heavy partitions has fewer of them. Groups of the same weight do not regard each other here: {@code TotalEvenness}
 * evens out what they leave over. Not thread-safe.
 */
public final class CapacityLeft {
    /**
     * A broker that heavier partitions fill keeps this part of its capacity. So it gets no lighter one, except what no other broker can
     * hold.
     */
    static final double LEAST = 1e-14;

    private final BrokerIndex brokers;
    /** Load of heavier partitions, by broker; the unit is a normal replica. */
    private final double[] taken;

    private boolean isUntouched = true;
    private double left;

    /** @param load of all partitions that are to be shared out */
    public CapacityLeft(BrokerIndex brokers, double load) {
        this.brokers = brokers;
        this.taken = new double[brokers.size()];
        this.left = load;
    }

    /** The capacity that new partitions are shared out by. Without reported loads, only heavier resources are read. */
    public static double[] forNew(MetadataImage image, BrokerIndex brokers, PartitionGroup group, boolean[] counted) {
        ClusterLoads loads = ClusterLoads.of(image, image::partitionAt, brokers);
        if (loads != null) {
            return loads.held().roomFor(group.load() / ClusterLoads.UNIT, counted);
        }
        Set<Resource> read = PartitionGroup.possiblyHeavier(image, group.resource());
        image.resource(group.resource().id()).ifPresent(read::add);
        long otherWeight = image.resourceIndex().weight()
                - read.stream().mapToLong(ResourceIndex::weightOf).sum();
        double otherLoad = (double) otherWeight / ResourcePolicy.NORMAL_WEIGHT;
        return of(image, PartitionGroup.of(image, read, resource -> false), otherLoad, brokers, group, counted);
    }

    /**
     * The capacity that a group of partitions, new or old, is shared out by, as the image is.
     *
     * @param groups of the image, including all that are heavier
     * @param otherLoad of the groups that are left out
     */
    public static double[] of(
            MetadataImage image,
            List<PartitionGroup> groups,
            double otherLoad,
            BrokerIndex brokers,
            PartitionGroup group,
            boolean[] counted) {
        double load = group.load() + otherLoad;
        List<PartitionGroup> heavier = new ArrayList<>();
        for (PartitionGroup each : groups) {
            if (each.weight() > group.weight()) {
                heavier.add(each);
                load += each.load();
            } else if (each.weight() < group.weight()
                    || each.resource().id() != group.resource().id()) {
                load += each.load();
            }
        }
        CapacityLeft capacity = new CapacityLeft(brokers, load);
        heavier.forEach(each -> capacity.take(each, each.replicas(image, brokers)));
        return capacity.share(counted, group.load(1), group.load());
    }

    /** The next partitions are lighter than these. */
    public void take(PartitionGroup group, int[] replicas) {
        isUntouched = false;
        left -= group.load();
        for (int b = 0; b < taken.length; b++) {
            taken[b] += group.load(replicas[b]);
        }
    }

    /**
     * The capacity of each broker for the next partitions.
     *
     * @param counted brokers that take part
     */
    double[] share(boolean[] counted) {
        double[] capacity = new double[taken.length];
        double all = 0;
        double load = left;
        for (int b = 0; b < capacity.length; b++) {
            capacity[b] = brokers.capacity(b);
            all += counted[b] ? capacity[b] : 0;
            load += counted[b] ? taken[b] : 0;
        }
        for (int b = 0; b < capacity.length && !isUntouched; b++) {
            double fair = capacity[b] * load / all;
            capacity[b] = Math.max(fair - taken[b], fair * LEAST);
        }
        return capacity;
    }

    /**
     * As {@link #share(boolean[])}, but a broker without room for half a partition counts as full if the others have room for the group.
     * Otherwise its small share would be rounded up to a whole heavy partition.
     *
     * @param partitionLoad of one replica
     */
    public double[] share(boolean[] counted, double partitionLoad, double groupLoad) {
        double[] capacity = share(counted);
        double roomOfOthers = 0;
        for (int b = 0; b < capacity.length; b++) {
            roomOfOthers += counted[b] && capacity[b] >= partitionLoad / 2 ? capacity[b] : 0;
        }
        for (int b = 0; b < capacity.length && !isUntouched && roomOfOthers >= groupLoad; b++) {
            if (taken[b] > 0 && capacity[b] < partitionLoad / 2) {
                capacity[b] *= LEAST;
            }
        }
        return capacity;
    }
}
