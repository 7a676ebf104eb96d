package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * Evens out the sums over all resources of one weight. A cluster of many small resources needs it: each resource can be inside its own bands
 * while one broker has the larger half of all of them. Only steps that keep every resource inside its bands are taken. It waits
 * while a resource has steps of its own to come: they change the sums, so a singleton that made up for them would have to move again.
 */
public final class TotalEvenness {
    private final BrokerIndex brokers;
    private final List<ReplicaMoves> resources;
    private final LeaderOrder[] orders;

    /** By resource, then by broker: the partitions that preferred it when first asked; later changes only make them stale. */
    private final Map<ReplicaTable, int[][]> byFirst = new HashMap<>();

    public TotalEvenness(BrokerIndex brokers, List<ReplicaMoves> resources, LeaderOrder[] orders) {
        this.brokers = brokers;
        this.resources = resources;
        this.orders = orders;
    }

    /** Moves something of one resource between two brokers; false if nothing can move. */
    private interface Exchange {
        boolean tryMove(int resource, int from, int to);
    }

    public void evenReplicas(BooleanSupplier hasRoom) {
        if (resources.stream().anyMatch(ReplicaMoves::isChanging)) {
            return;
        }
        double[] share = new double[brokers.size()];
        int[] held = new int[share.length];
        for (ReplicaMoves each : resources) {
            for (int b = 0; b < share.length; b++) {
                share[b] += each.fairShares().of(b);
                held[b] += each.table().replicas(b);
            }
        }
        run(share, held, true, hasRoom, this::moveReplica);
    }

    private boolean moveReplica(int resource, int from, int to) {
        ReplicaMoves moves = resources.get(resource);
        int p = moves.canGive(from) && moves.hasRoom(to) ? moves.find(from, to, -1) : -1;
        if (p >= 0) {
            moves.move(p, from, to);
        }
        return p >= 0;
    }

    public void evenFirsts(ObjIntConsumer<ReplicaTable> changed, int limit) {
        if (IntStream.range(0, orders.length).anyMatch(this::hasReordersToCome)) {
            return;
        }
        double[] share = new double[brokers.size()];
        int[] held = new int[share.length];
        for (int r = 0; r < orders.length; r++) {
            for (int b = 0; b < share.length; b++) {
                share[b] += orders[r].share(b);
                held[b] += resources.get(r).table().firsts(b);
            }
        }
        int[] left = {limit};
        run(share, held, false, () -> left[0] > 0, (resource, from, to) -> {
            ReplicaTable table = resources.get(resource).table();
            boolean mayShift = orders[resource].mayShift(from, to);
            for (int p : mayShift ? byFirst.computeIfAbsent(table, ReplicaTable::byFirst)[from] : new int[0]) {
                if (table.first(p) == from && !table.isFrozen(p) && table.holds(p, to)) {
                    table.prefer(p, to);
                    changed.accept(table, p);
                    left[0]--;
                    return true;
                }
            }
            return false;
        });
    }

    /** A partition on the move keeps its order until it has arrived. */
    private boolean hasReordersToCome(int resource) {
        ReplicaMoves moves = resources.get(resource);
        return moves.isChanging() || (moves.table().hasMoving() && !orders[resource].isEven());
    }

    /** Steps from above the ceiling to below the floor come first, so that nothing goes there by way of a third broker. */
    private void run(double[] share, int[] held, boolean liveOnly, BooleanSupplier hasRoom, Exchange exchange) {
        int[] floor = Arrays.stream(share).mapToInt(FairShares::floorOf).toArray();
        int[] ceil = Arrays.stream(share).mapToInt(FairShares::ceilOf).toArray();
        run(held, ceil, floor, liveOnly, hasRoom, exchange);
        run(held, ceil, ceil, liveOnly, hasRoom, exchange);
        run(held, floor, floor, liveOnly, hasRoom, exchange);
    }

    /** One pass over the resources for each pair of brokers. What a step makes possible behind it is left to the next plan. */
    private void run(
            int[] held,
            int[] givesAbove,
            int[] takesBelow,
            boolean liveOnly,
            BooleanSupplier hasRoom,
            Exchange exchange) {
        for (int from = 0; from < held.length; from++) {
            for (int to = 0; to < held.length && held[from] > givesAbove[from]; to++) {
                boolean isPair = to != from && (!liveOnly || (brokers.isLive(from) && brokers.isLive(to)));
                int resource = 0;
                while (isPair
                        && resource < resources.size()
                        && held[from] > givesAbove[from]
                        && held[to] < takesBelow[to]
                        && hasRoom.getAsBoolean()) {
                    if (exchange.tryMove(resource, from, to)) {
                        held[from]--;
                        held[to]++;
                    } else {
                        resource++;
                    }
                }
            }
        }
    }
}
