package io.muster.controller.placement;

import java.util.Arrays;
import java.util.List;

/**
 * Shares out the leaderships of groups, the heaviest first. A group with one partition is even wherever it is led, so the hottest
 * partitions could all prefer one broker. Where applications report loads, a group's leaders are therefore shared out by the capacity
 * that the leaders of heavier groups leave. Not thread-safe.
 */
final class LeaderShares {
    private final BrokerIndex brokers;
    private final CapacityLeft capacity;
    private final boolean hasLoads;
    private boolean hasHeavier;

    /** @param hasLoads false if no partition reports a load; then {@link NewPlacement} has spread the leaders of each group */
    LeaderShares(BrokerIndex brokers, List<List<ReplicaMoves>> groups, boolean hasLoads) {
        this.brokers = brokers;
        this.hasLoads = hasLoads;
        this.capacity = new CapacityLeft(
                brokers,
                groups.stream()
                        .flatMap(List::stream)
                        .mapToDouble(each -> ledLoad(each.table()))
                        .sum());
    }

    private static double ledLoad(ReplicaTable table) {
        return table.group().load(table.partitions());
    }

    /** No broker's share of the leaders exceeds its share of the replicas. */
    LeaderOrder orderOf(ReplicaMoves group) {
        ReplicaTable table = group.table();
        if (!hasHeavier || table.width() < 2) {
            return new LeaderOrder(table, group.fairShares());
        }
        boolean[] counted = new boolean[brokers.size()];
        for (int b = 0; b < counted.length; b++) {
            counted[b] = group.fairShares().isCounted(b);
        }
        double[] left = capacity.share(counted, table.group().load(1), ledLoad(table));
        double[] most = new double[left.length];
        Arrays.setAll(most, group.fairShares()::of);
        Arrays.setAll(left, b -> counted[b] ? left[b] : 0);
        return new LeaderOrder(table, FairShares.fill(table.partitions(), left, most));
    }

    /** The next groups are lighter than this one. */
    void take(ReplicaTable table) {
        if (hasLoads) {
            int[] firsts = new int[brokers.size()];
            Arrays.setAll(firsts, table::firsts);
            capacity.take(table.group(), firsts, ledLoad(table));
            hasHeavier = true;
        }
    }
}
