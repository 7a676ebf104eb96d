package io.muster.controller.placement.load;

import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.load.LoadSearch.Aim;
import io.muster.controller.placement.load.LoadSearch.Change;
import io.muster.controller.placement.load.LoadSearch.Choice;
import io.muster.controller.placement.rules.BrokerIndex;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;

/**
 * Evens out the brokers' total loads: first what they lead, by changes of the preferred leader and then by moves, and last what they hold.
 * It repeatedly takes the most useful step from the fullest broker that has one. {@link LoadTotals} says which steps are worth taking.
 *
 * <p>Repeated planning ends (invariant 9). Take the brokers' levels, highest first: of the large partitions that they lead, of all that
 * they lead, and then the same of what they hold. Each step lowers one of these four lists, and leaves the earlier ones unchanged. Not
 * thread-safe; lives for one decision.
 *
 * <p>Two rules prevent oscillation: brokers quantize their loads with hysteresis, and a step must improve its pair of brokers by more than a
 * tolerance.
 */
public final class LoadBalancer {
    private final BrokerIndex brokers;
    private final ClusterLoads loads;
    private final List<ReplicaMoves> groups;
    private final LoadCandidates candidates;
    private final BooleanSupplier hasRoomForMove;
    private final ObjIntConsumer<ReplicaTable> onReorder;
    private int reordersLeft;

    public LoadBalancer(
            BrokerIndex brokers,
            ClusterLoads loads,
            List<ReplicaMoves> groups,
            BooleanSupplier hasRoomForMove,
            ObjIntConsumer<ReplicaTable> onReorder,
            int reordersMax) {
        this.brokers = brokers;
        this.loads = loads;
        this.groups = groups;
        this.candidates = new LoadCandidates(brokers, loads, groups);
        this.hasRoomForMove = hasRoomForMove;
        this.onReorder = onReorder;
        this.reordersLeft = reordersMax;
    }

    public void even() {
        if (!isInRollout()) {
            groups.forEach(this::preferBrokersWithShare);
        }
        while (evenUntilRelief()) {
            // the destination of the large partition passes on small ones
        }
    }

    private boolean isInRollout() {
        return brokers.versions().rollout().isActive();
    }

    /** Returns true after the first step for {@link Aim#RELIEF}. */
    private boolean evenUntilRelief() {
        for (Change change : Change.values()) {
            run(change, Aim.SPREAD, Integer.MAX_VALUE);
            run(change, Aim.WITHIN_SHARES, Integer.MAX_VALUE);
            run(change, Aim.TOTALS, Integer.MAX_VALUE);
            if (!isInRollout() && run(change, Aim.RELIEF, 1) > 0) {
                return true;
            }
            if (!hasRoom(change)) {
                return false;
            }
        }
        return false;
    }

    private boolean hasRoom(Change change) {
        return change == Change.LEADER ? reordersLeft > 0 : hasRoomForMove.getAsBoolean();
    }

    /** Returns the number of steps. */
    private int run(Change change, Aim aim, int limit) {
        LoadSearch search = new LoadSearch(brokers, loads, candidates, change, aim);
        int steps = 0;
        while (steps < limit && hasRoom(change)) {
            Choice choice = search.next();
            if (choice == null) {
                break;
            }
            if (change == Change.LEADER) {
                prefer(choice.group().table(), choice.partition(), choice.to());
            } else if (!choice.group().move(choice.partition(), choice.from(), choice.to())) {
                // One of them is at its limit of moves. Other pairs need not wait for it.
                candidates.exclude(choice.from());
                candidates.exclude(choice.to());
                continue;
            }
            search.onTaken(choice);
            steps++;
        }
        return steps;
    }

    /** A broker that is being drained loses its leaderships before its replicas have moved. */
    private void preferBrokersWithShare(ReplicaMoves group) {
        ReplicaTable table = group.table();
        for (int p = 0; table.width() > 1 && p < table.partitions() && reordersLeft > 0; p++) {
            int from = table.first(p);
            if (from < 0 || group.fairShares().isCounted(from) || !brokers.mayGive(from) || table.isFrozen(p)) {
                continue;
            }
            int best = -1;
            for (int i = 1; i < table.width(); i++) {
                int to = table.at(p, i);
                if (to >= 0
                        && candidates.mayLead(group, to)
                        && (best < 0 || loads.compareDestinations(table, p, from, to, best) < 0)) {
                    best = to;
                }
            }
            if (best >= 0) {
                prefer(table, p, best);
            }
        }
    }

    private void prefer(ReplicaTable table, int partition, int to) {
        loads.led().move(loads.weight(table, partition), table.first(partition), to, true);
        table.prefer(partition, to);
        table.freeze(partition);
        onReorder.accept(table, partition);
        reordersLeft--;
    }
}
