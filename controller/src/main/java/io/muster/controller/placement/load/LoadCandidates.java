package io.muster.controller.placement.load;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The brokers and partitions that the {@link LoadBalancer} may choose from. A partition is named by an <em>entry</em>, which packs its group
 * and its position there. The lists are made once: a partition that changes is frozen, and then skipped. Not thread-safe.
 */
final class LoadCandidates {
    private final BrokerIndex brokers;
    private final ClusterLoads loads;
    private final List<ReplicaMoves> groups;
    private final BitSet withShare = new BitSet();
    private final BitSet excluded = new BitSet();
    private final BitSet reporting = new BitSet();
    private long @Nullable [][] preferred;
    private long @Nullable [][] standbys;

    LoadCandidates(BrokerIndex brokers, ClusterLoads loads, List<ReplicaMoves> groups) {
        this.brokers = brokers;
        this.loads = loads;
        this.groups = groups;
        for (int g = 0; g < groups.size(); g++) {
            ReplicaTable table = groups.get(g).table();
            FairShares shares = groups.get(g).fairShares();
            IntStream.range(0, brokers.size()).filter(shares::isCounted).forEach(withShare::set);
            reporting.set(
                    g,
                    IntStream.range(0, table.partitions())
                            .anyMatch(
                                    p -> loads.weight(table, p) != table.group().weight()));
        }
    }

    /** True if the broker has a share of any resource. */
    boolean hasShare(int b) {
        return withShare.get(b);
    }

    /** True if the broker may give or take anything. */
    boolean takesPart(int b) {
        return withShare.get(b) && !excluded.get(b) && brokers.mayRebalance(b);
    }

    void exclude(int b) {
        excluded.set(b);
    }

    /** True if balance may make the broker the preferred leader of a partition of the group. */
    boolean mayLead(ReplicaMoves group, int b) {
        return group.fairShares().isCounted(b)
                && brokers.mayLead(b, group.table().resource())
                && brokers.recentFailures().admitsOptionalWork(brokers.id(b));
    }

    /** The entries of the partitions that prefer the broker, or else of those of which it is another replica; in the order of their groups. */
    long[] on(int b, boolean isPreferred) {
        if (isPreferred) {
            preferred = preferred == null ? list(0, 1) : preferred;
            return preferred[b];
        }
        standbys = standbys == null ? list(1, Integer.MAX_VALUE) : standbys;
        return standbys[b];
    }

    private long[][] list(int fromColumn, int toColumn) {
        LongStream.Builder[] lists = new LongStream.Builder[brokers.size()];
        Arrays.setAll(lists, b -> LongStream.builder());
        for (int g = 0; g < groups.size(); g++) {
            ReplicaTable table = groups.get(g).table();
            for (int p = 0; p < table.partitions(); p++) {
                for (int i = fromColumn; i < Math.min(toColumn, table.width()); i++) {
                    if (table.at(p, i) >= 0) {
                        lists[table.at(p, i)].add((long) g << Integer.SIZE | p);
                    }
                }
            }
        }
        return Arrays.stream(lists).map(list -> list.build().toArray()).toArray(long[][]::new);
    }

    ReplicaMoves group(long entry) {
        return groups.get((int) (entry >> Integer.SIZE));
    }

    static int partition(long entry) {
        return (int) entry;
    }

    /** True if any partition of the entry's group has a load other than normal. */
    boolean hasReports(long entry) {
        return reporting.get((int) (entry >> Integer.SIZE));
    }

    /** The weight of the small partitions on {@code b} that are free to move, and of which {@code other} has a share. */
    long movableSmall(int b, int other, boolean isPreferred) {
        LoadTotals totals = isPreferred ? loads.led() : loads.held();
        long sum = 0;
        for (long entry : on(b, isPreferred)) {
            ReplicaMoves group = group(entry);
            long weight = loads.weight(group.table(), partition(entry));
            boolean isMovable = !group.table().isFrozen(partition(entry))
                    && group.fairShares().isCounted(other);
            sum += isMovable && !totals.isLarge(weight) ? weight : 0;
        }
        return sum;
    }
}
