package io.muster.controller.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;

/**
 * Evens out the sums over all resources of one weight. A cluster of many small resources needs it: each resource can be inside its own bands
 * while one broker has the larger half of all of them. Only steps that keep every resource inside its bands are taken.
 */
final class TotalEvenness {
    private final BrokerIndex brokers;
    private final List<ReplicaMoves> resources;
    private final LeaderOrder[] orders;

    /** By resource, then by broker: the partitions that preferred it when first asked; later changes only make them stale. */
    private final Map<Integer, int[][]> byFirst = new HashMap<>();

    TotalEvenness(BrokerIndex brokers, List<ReplicaMoves> resources, LeaderOrder[] orders) {
        this.brokers = brokers;
        this.resources = resources;
        this.orders = orders;
    }

    private int[] preferring(int resource, int broker) {
        int[][] lists =
                byFirst.computeIfAbsent(resource, r -> resources.get(r).table().byFirst());
        return lists[broker];
    }

    /** A pair of brokers between which something may go. */
    private interface Exchange {
        boolean tryGive(int from, int to);
    }

    void evenReplicas(BooleanSupplier hasRoom) {
        double[] share = new double[brokers.size()];
        int[] held = new int[share.length];
        for (ReplicaMoves each : resources) {
            for (int b = 0; b < share.length; b++) {
                share[b] += each.fairShares().of(b);
                held[b] += each.table().replicas(b);
            }
        }
        run(share, held, true, hasRoom, this::giveReplica);
    }

    private boolean giveReplica(int from, int to) {
        for (ReplicaMoves each : resources) {
            if (each.canGive(from) && each.hasRoom(to)) {
                int p = each.find(from, to, -1);
                if (p >= 0) {
                    each.move(p, from, to);
                    return true;
                }
            }
        }
        return false;
    }

    void evenFirsts(ObjIntConsumer<ReplicaTable> changed, int limit) {
        double[] share = new double[brokers.size()];
        int[] held = new int[share.length];
        for (int r = 0; r < orders.length; r++) {
            for (int b = 0; b < share.length; b++) {
                share[b] += orders[r].share(b);
                held[b] += resources.get(r).table().firsts(b);
            }
        }
        int[] left = {limit};
        run(share, held, false, () -> left[0] > 0, (from, to) -> {
            left[0]--;
            return giveFirst(from, to, changed);
        });
    }

    private boolean giveFirst(int from, int to, ObjIntConsumer<ReplicaTable> changed) {
        for (int r = 0; r < orders.length; r++) {
            ReplicaTable table = resources.get(r).table();
            if (!orders[r].mayShift(from, to)) {
                continue;
            }
            for (int p : preferring(r, from)) {
                if (table.first(p) == from && !table.isFrozen(p) && table.holds(p, to)) {
                    table.prefer(p, to);
                    changed.accept(table, p);
                    return true;
                }
            }
        }
        return false;
    }

    private void run(double[] share, int[] held, boolean liveOnly, BooleanSupplier hasRoom, Exchange exchange) {
        boolean found = true;
        while (found && hasRoom.getAsBoolean()) {
            found = step(share, held, liveOnly, exchange);
        }
    }

    /** One gift from a broker above its total band to one below its ceiling, or from above the floor to one below it. */
    private boolean step(double[] share, int[] held, boolean liveOnly, Exchange exchange) {
        for (int from = 0; from < held.length; from++) {
            if (liveOnly && !brokers.isLive(from)) {
                continue;
            }
            boolean over = held[from] > FairShares.ceilOf(share[from]);
            if (!over && held[from] <= FairShares.floorOf(share[from])) {
                continue;
            }
            for (int to = 0; to < held.length; to++) {
                boolean under = held[to] < FairShares.floorOf(share[to]);
                boolean room = held[to] < FairShares.ceilOf(share[to]);
                if (to == from || (liveOnly && !brokers.isLive(to)) || !(under || (over && room))) {
                    continue;
                }
                if (exchange.tryGive(from, to)) {
                    held[from]--;
                    held[to]++;
                    return true;
                }
            }
        }
        return false;
    }
}
