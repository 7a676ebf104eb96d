package io.muster.controller.placement;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.PartitionGroup;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.load.CapacityLeft;
import io.muster.controller.placement.load.ClusterLoads;
import io.muster.controller.placement.load.LoadTotals;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.Question;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Says why brokers hold a replica of one partition or do not, by the rules and shares of placement. Not thread-safe. */
public final class ReplicaPlacement {
    private final PartitionState state;
    private final PartitionGroup group;
    /** Replicas of the group that each broker holds. */
    private final int[] held;

    private final BrokerIndex brokers;
    private final FairShares fairShares;
    /** With this partition alone. */
    private final ReplicaTable table;

    private final @Nullable ClusterLoads loads;

    /** @param partition for a co-located one, its anchor explains where it is */
    public ReplicaPlacement(MetadataImage image, BrokerIndex brokers, PartitionState partition) {
        PartitionState anchor = Colocation.anchor(image, partition);
        this.state = anchor == null ? partition : anchor;
        this.brokers = brokers;
        this.loads = ClusterLoads.of(image, image::partitionAt, brokers);
        List<PartitionGroup> groups = PartitionGroup.of(image);
        this.group = groups.stream()
                .filter(each -> each.indexOf(state) >= 0)
                .findAny()
                .orElseThrow();
        this.held = group.replicas(image, brokers);
        Resource resource = group.resource();
        boolean[] counted = new boolean[brokers.size()];
        for (int b = 0; b < counted.length; b++) {
            counted[b] = brokers.hasShare(
                    b,
                    resource,
                    (held[b] > 0 || image.work(brokers.id(b)).replicasIn(resource) > 0)
                            && !brokers.isAway(b, resource));
        }
        this.fairShares = new FairShares(
                brokers,
                CapacityLeft.of(image, groups, 0, brokers, group, counted),
                counted,
                group.size(),
                resource.replicationFactor());
        this.table = new ReplicaTable(PartitionGroup.single(state), brokers);
        table.fill(0, state);
        table.avoid(0, new Separation(image).avoided(state, image::partitionAt, brokers));
    }

    /**
     * Why {@code broker} may not get the replica that is on {@code leaving}, a clause; empty if it may.
     *
     * @param isOptional false for a repair or a drain, which ignores separation if it must
     */
    public String objection(int broker, int leaving, boolean isOptional) {
        int b = brokers.indexOf(broker);
        if (!brokers.mayReceive(b, state.resource())) {
            return brokers.objection(Question.RECEIVE, b, state.resource());
        }
        int from = brokers.indexOf(leaving);
        if (table.holds(0, b)) {
            return "broker " + broker + " has a replica of it already";
        }
        if (!table.spreads(0, from, b, fairShares.perRack())) {
            return "rack " + brokers.rackName(b) + " of broker " + broker + " would hold "
                    + (table.inRack(0, from, b) + 1) + " of its replicas, the limit is " + fairShares.perRack();
        }
        return isOptional && !table.staysApart(0, from, b)
                ? "broker " + broker + " holds the partition that it is kept apart from"
                : "";
    }

    /** "it has 33 replicas of orders, and its fair share is 33 to 34". */
    public String share(int broker) {
        int b = brokers.indexOf(broker);
        if (loads != null) {
            return "it leads a load of " + ofShare(loads.led(), b) + ", and its replicas have a load of "
                    + ofShare(loads.held(), b);
        }
        int floor = fairShares.floor(b);
        int ceil = fairShares.ceil(b);
        return "it has " + held[b] + (held[b] == 1 ? " replica of " : " replicas of ")
                + state.resource().name() + (group.isPool() ? " and small resources like it" : "")
                + (group.isPart() ? " of the same weight, and" : ", and")
                + " its fair share is " + floor + (ceil > floor ? " to " + ceil : "");
    }

    private String ofShare(LoadTotals totals, int b) {
        return String.format(
                Locale.ROOT,
                "%.1f (fair share %.1f)",
                totals.of(b) * ClusterLoads.UNIT,
                totals.share(b, fairShares::isCounted) * ClusterLoads.UNIT);
    }

    /** True if the cluster is balanced by reported loads instead of counts. */
    public boolean isByLoad() {
        return loads != null;
    }

    /**
     * True if the broker holds more or fewer replicas of the resource than its fair share. By load: if it is so far below a broker of this
     * partition that it should take its place.
     */
    public boolean isOutsideShare(int broker) {
        int b = brokers.indexOf(broker);
        ClusterLoads reported = loads;
        if (reported == null) {
            return held[b] < fairShares.floor(b) || held[b] > fairShares.ceil(b);
        }
        return fairShares.isCounted(b)
                && IntStream.range(0, table.width()).anyMatch(i -> {
                    int from = table.at(0, i);
                    boolean fits = (i == 0 && table.holds(0, b)) || table.spreads(0, from, b, fairShares.perRack());
                    LoadTotals totals = i == 0 ? reported.led() : reported.held();
                    return from >= 0 && fits && totals.isImproved(reported.weight(table, 0), from, b);
                });
    }
}
