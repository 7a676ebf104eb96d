package io.muster.controller.placement;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.LeaderOrder;
import io.muster.controller.placement.count.PartitionGroup;
import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.count.TotalEvenness;
import io.muster.controller.placement.load.CapacityLeft;
import io.muster.controller.placement.load.ClusterLoads;
import io.muster.controller.placement.load.LoadBalancer;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.RedirectOrder;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses destinations, and evens out a cluster: each {@linkplain PartitionGroup group}, heaviest first, and then the totals of the groups of
 * one weight. If any load is reported, the {@link LoadBalancer} evens it out instead. It counts the moves in progress as done. Each step
 * reduces what is outside the fair shares, so repeated planning ends (invariants 9 and 10). It omits co-located partitions, and does not count elections. Not
 * thread-safe; lives for one decision.
 */
public final class ClusterPlan {
    private final BrokerIndex brokers;
    private final Separation separation;
    /** By weight, the heaviest first. */
    private final List<List<ReplicaMoves>> groups = new ArrayList<>();

    private final Map<Long, List<ReplicaMoves>> byResource = new HashMap<>();
    private final List<ReplicaMoves> pools = new ArrayList<>();
    private final MoveBudget budget;
    private final Proposals proposals;
    private final @Nullable ClusterLoads loads;
    /** A plan reorders as many partitions as can be handed over at once, within bounds that keep it short. */
    private int reordersLeft;
    /** Many resources have the same shares as the one before. */
    private @Nullable FairShares shares;

    /** Takes what the plan proposes. Brokers are named by id. */
    public interface Proposals {
        /** False if no more moves may start. */
        boolean hasRoom();

        /** Adds a replica if {@code source} is {@link PartitionState#NONE}. False if the move must wait. */
        boolean move(int slot, int source, int destination);

        void reorder(int slot, int[] replicas);
    }

    /**
     * Reads every partition.
     *
     * @param current the partitions, with the changes of this decision so far
     */
    public ClusterPlan(
            MetadataImage image,
            IntFunction<PartitionState> current,
            BrokerIndex brokers,
            MoveBudget budget,
            Proposals proposals) {
        this.brokers = brokers;
        this.budget = budget;
        this.reordersLeft = Math.min(Math.max(budget.limit(), 1_000), 10_000);
        this.proposals = proposals;
        this.loads = ClusterLoads.of(image, current, brokers);
        this.separation = new Separation(image);
        TreeMap<Long, List<ReplicaTable>> byWeight = new TreeMap<>(Comparator.reverseOrder());
        Map<Long, List<ReplicaTable>> parts = new HashMap<>();
        double load = 0;
        List<ReplicaTable> uncounted = new ArrayList<>();
        for (PartitionGroup group : PartitionGroup.of(image)) {
            ReplicaTable table = new ReplicaTable(group, brokers);
            boolean isApart = !separation.neighbours(group.resource().id()).isEmpty();
            boolean isResizing = !group.resource().isComplete() && !image.isDeletionWaiting(group.resource());
            for (int p = 0; p < group.size(); p++) {
                PartitionState state = current.apply(group.slot(p));
                table.fill(p, state);
                if (isApart) {
                    table.avoid(p, separation.avoided(state, current, brokers));
                }
                if (isResizing || !budget.admits(state) || brokers.hasLeaderWithoutData(state)) {
                    table.freeze(p);
                }
            }
            if (!group.isPool() && Candidacies.isOutsideBalance(image, group.resource())) {
                uncounted.add(table);
                continue;
            }
            byWeight.computeIfAbsent(group.weight(), weight -> new ArrayList<>())
                    .add(table);
            if (group.isPart()) {
                parts.computeIfAbsent(group.resource().id(), id -> new ArrayList<>())
                        .add(table);
            }
            load += group.load();
        }
        CapacityLeft capacity = new CapacityLeft(brokers, load);
        for (List<ReplicaTable> tables : byWeight.values()) {
            groups.add(tables.stream()
                    .map(table -> moves(
                            table, capacity, parts.getOrDefault(table.resource().id(), List.of(table))))
                    .toList());
            tables.forEach(table -> capacity.take(table.group(), table.replicas()));
        }
        // They are in no group, so only a need moves them.
        CapacityLeft untouched = new CapacityLeft(brokers, 0);
        uncounted.forEach(table -> moves(table, untouched, List.of(table)));
    }

    /** @param whole all partitions of the resource */
    private ReplicaMoves moves(ReplicaTable table, CapacityLeft capacity, List<ReplicaTable> whole) {
        Resource resource = table.resource();
        boolean[] counted = haveShare(resource, whole);
        double[] left =
                capacity.share(counted, table.group().load(1), table.group().load());
        if (shares == null || !shares.areOf(left, counted, table.partitions(), table.width())) {
            shares = new FairShares(brokers, left, counted, table.partitions(), table.width());
        }
        ReplicaMoves moves = new ReplicaMoves(table, shares, sink(), loads);
        (table.group().isPool() ? pools : byResource.computeIfAbsent(resource.id(), id -> new ArrayList<>(1)))
                .add(moves);
        return moves;
    }

    private boolean[] haveShare(Resource resource, List<ReplicaTable> whole) {
        boolean[] counted = new boolean[brokers.size()];
        for (int b = 0; b < counted.length; b++) {
            boolean hasReplicas = false;
            for (ReplicaTable table : whole) {
                hasReplicas |= table.replicas(b) > 0;
            }
            counted[b] = brokers.hasShare(b, resource, hasReplicas && !brokers.isAway(b, resource));
        }
        return counted;
    }

    private ReplicaMoves.MoveSink sink() {
        return new ReplicaMoves.MoveSink() {
            @Override
            public boolean hasRoom() {
                return proposals.hasRoom();
            }

            @Override
            public boolean accepts(int broker) {
                return budget.accepts(broker);
            }

            @Override
            public boolean move(ReplicaTable table, int partition, int from, int to) {
                if (!table.group().isPool()) {
                    freezeNeighbours(table.resource().id(), table.group().number(partition));
                }
                int source = from == ReplicaMoves.NOBODY ? PartitionState.NONE : brokers.id(from);
                boolean hasStarted = proposals.move(table.group().slot(partition), source, brokers.id(to));
                if (loads != null) {
                    loads.move(table, partition, from, to, hasStarted);
                }
                return hasStarted;
            }
        };
    }

    /** What is kept apart moves one after the other: each sees where the last one has gone. */
    private void freezeNeighbours(long resource, int number) {
        for (long id : separation.neighbours(resource)) {
            Place place = placeOf(id, number);
            if (place != null) {
                place.moves.table().freeze(place.partition);
            }
        }
    }

    /** Leaves a partition alone from now on. */
    public void freeze(PartitionState state) {
        Place place = placeOf(state);
        if (place != null) {
            place.moves.table().freeze(place.partition);
        }
    }

    /** Leaves a partition to a later plan, so no other resource makes up for it. Returns false if it was left alone already. */
    public boolean postpone(PartitionState state) {
        Place place = placeOf(state);
        if (place == null || !place.isFree()) {
            return false;
        }
        place.moves.postpone(place.partition);
        return true;
    }

    /**
     * Plans a move, if a broker passes every rule.
     *
     * @param source {@link PartitionState#NONE} to add a replica
     * @param destination {@link PartitionState#NONE} for the best broker
     */
    public void move(PartitionState state, int source, int destination) {
        Place place = placeOf(state);
        if (place == null || !place.isFree()) {
            return;
        }
        if (destination != PartitionState.NONE) {
            place.moves.move(place.partition, brokers.indexOf(source), brokers.indexOf(destination));
        } else if (source == PartitionState.NONE) {
            place.moves.add(place.partition);
        } else {
            place.moves.replace(place.partition, brokers.indexOf(source), false);
        }
    }

    /** Another target for a move that is stalled on {@code target}; {@link PartitionState#NONE} if no trusted broker passes the rules. */
    public int redirect(PartitionState state, int target) {
        Place place = placeOf(state);
        int from = brokers.indexOf(target);
        if (place == null || !place.moves.table().holds(place.partition, from)) {
            return PartitionState.NONE;
        }
        int to =
                RedirectOrder.choose(state, brokers, isWanted -> place.moves.redirect(place.partition, from, isWanted));
        if (to >= 0 && loads != null) {
            loads.move(place.moves.table(), place.partition, from, to, false);
        }
        return to < 0 ? PartitionState.NONE : brokers.id(to);
    }

    /** Plans the moves off leaving brokers that keep the others within their shares. By load, {@link #move} plans each one. */
    public void drain() {
        if (loads == null) {
            groups.forEach(same -> same.forEach(ReplicaMoves::drain));
        }
    }

    /** Plans the moves that required tags and separation call for. */
    public void conform() {
        groups.forEach(same -> same.forEach(ReplicaMoves::conform));
    }

    /**
     * Where a partition is planned.
     *
     * @param partition its position in the group
     */
    private record Place(ReplicaMoves moves, int partition) {
        boolean isFree() {
            return !moves.table().isFrozen(partition);
        }
    }

    /** Null for a co-located partition. */
    private @Nullable Place placeOf(PartitionState state) {
        Place own = placeOf(state.resource().id(), state.partition());
        for (int i = 0; own == null && i < pools.size(); i++) {
            int partition = pools.get(i).table().group().indexOf(state);
            own = partition < 0 ? null : new Place(pools.get(i), partition);
        }
        return own;
    }

    private @Nullable Place placeOf(long resource, int number) {
        for (ReplicaMoves moves : byResource.getOrDefault(resource, List.of())) {
            int partition = moves.table().group().indexOf(number);
            if (partition >= 0 && partition < moves.table().partitions()) {
                return new Place(moves, partition);
            }
        }
        return null;
    }

    /** Plans replica moves, then orders. */
    public void even() {
        if (loads != null) {
            evenByLoad(loads);
            return;
        }
        boolean areSharesFinal = true;
        for (List<ReplicaMoves> same : groups) {
            if (brokers.versions().rollout().isActive()) {
                same.forEach(this::evenInRollout);
            } else {
                even(same, areSharesFinal);
            }
            // The shares of lighter groups rest on where these replicas were when the plan began.
            areSharesFinal &= same.stream().noneMatch(ReplicaMoves::isChanging);
        }
    }

    private void evenByLoad(ClusterLoads reported) {
        List<ReplicaMoves> all = groups.stream().flatMap(List::stream).toList();
        all.forEach(ReplicaMoves::spreadOverRacks);
        new LoadBalancer(brokers, reported, all, proposals::hasRoom, this::reorder, reordersLeft).even();
    }

    /** Racks are restored as at any other time. */
    private void evenInRollout(ReplicaMoves group) {
        group.spreadOverRacks();
        group.evenInRollout();
        orderOf(group).evenInRollout(reordersLeft).forEach(p -> reorder(group.table(), p));
    }

    private static LeaderOrder orderOf(ReplicaMoves group) {
        return new LeaderOrder(group.table(), group.fairShares());
    }

    /** Of one weight. Singletons and the totals wait for the final shares, because a singleton restarts with each move. */
    private void even(List<ReplicaMoves> same, boolean areSharesFinal) {
        for (ReplicaMoves each : same) {
            each.spreadOverRacks();
            if (areSharesFinal || each.table().resource().partitions() > 1) {
                each.even();
            }
        }
        LeaderOrder[] orders = new LeaderOrder[same.size()];
        for (int i = 0; i < orders.length; i++) {
            orders[i] = orderOf(same.get(i));
        }
        TotalEvenness totals = new TotalEvenness(brokers, same, orders);
        boolean evensTotals = areSharesFinal && same.size() > 1;
        if (evensTotals) {
            totals.evenReplicas(proposals::hasRoom);
        }
        for (int i = 0; i < orders.length && reordersLeft > 0; i++) {
            ReplicaTable table = same.get(i).table();
            orders[i].even(reordersLeft).forEach(p -> reorder(table, p));
        }
        if (evensTotals) {
            totals.evenFirsts(this::reorder, reordersLeft);
        }
    }

    private void reorder(ReplicaTable table, int partition) {
        reordersLeft--;
        proposals.reorder(table.group().slot(partition), table.ids(partition));
    }
}
