package io.muster.controller.placement.load;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.count.RolloutShares;
import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the steps of one kind for the {@link LoadBalancer}, from the fullest broker that has one. Not thread-safe. */
final class LoadSearch {
    /** Once a step is found, the search for a better one ends after this many partitions. Among more, each one matters little. */
    private static final int LOOKS = 1024;

    /** In the order of preference. */
    enum Change {
        /** Another replica becomes the preferred leader. */
        LEADER,
        /** The preferred leader's replica moves. */
        LEADER_REPLICA,
        /** Another replica moves, which evens out what the brokers hold. */
        STANDBY_REPLICA
    }

    enum Aim {
        /** As {@link #TOTALS}, but only steps that also even out the count of a resource without reports. */
        SPREAD,
        /** As {@link #TOTALS}, but no step that takes a resource without reports outside its fair shares. */
        WITHIN_SHARES,
        TOTALS,
        /** Separates large partitions that alone overload their broker, although no other broker has room for one yet. */
        RELIEF
    }

    /** @param partition its position in the group */
    record Choice(ReplicaMoves group, int partition, int from, int to, double benefit) {}

    private final BrokerIndex brokers;
    private final ClusterLoads loads;
    private final LoadCandidates candidates;
    private final Change change;
    private final Aim aim;
    private final boolean isOfLeaders;
    private final LoadTotals totals;
    private final @Nullable RolloutShares rollout;
    private final BitSet exhausted = new BitSet();
    /** By broker, where the next search of its partitions begins. */
    private final int[] cursor;

    LoadSearch(BrokerIndex brokers, ClusterLoads loads, LoadCandidates candidates, Change change, Aim aim) {
        this.brokers = brokers;
        this.loads = loads;
        this.candidates = candidates;
        this.change = change;
        this.aim = aim;
        this.isOfLeaders = change != Change.STANDBY_REPLICA;
        LoadTotals evened = isOfLeaders ? loads.led() : loads.held();
        this.totals = evened;
        this.rollout = brokers.versions().rollout().isActive()
                ? new RolloutShares(brokers, b -> evened.share(b, candidates::hasShare) - evened.of(b))
                : null;
        this.cursor = new int[brokers.size()];
    }

    /** Null if no step is left. */
    @Nullable
    Choice next() {
        IntToDoubleFunction level = aim == Aim.RELIEF ? totals::largeLevel : totals::level;
        int[] ascending = IntStream.range(0, brokers.size())
                .filter(candidates::takesPart)
                .boxed()
                .sorted(Comparator.comparingDouble(level::applyAsDouble))
                .mapToInt(Integer::intValue)
                .toArray();
        for (int i = ascending.length - 1; i > 0; i--) {
            int from = ascending[i];
            if (exhausted.get(from) || (rollout != null && !rollout.mayGive(from))) {
                continue;
            }
            int[] lower = Arrays.stream(ascending, 0, i)
                    .filter(b -> LoadTotals.isClearlyBelow(totals.upperLevel(b), level.applyAsDouble(from)))
                    .toArray();
            if (lower.length == 0) {
                return null;
            }
            Choice best = best(from, lower);
            if (best != null) {
                return best;
            }
            exhausted.set(from);
        }
        return null;
    }

    void onTaken(Choice choice) {
        if (rollout != null) {
            rollout.onTaken(choice.to(), loads.weight(choice.group().table(), choice.partition()));
        }
    }

    private @Nullable Choice best(int from, int[] lower) {
        long[] entries = candidates.on(from, isOfLeaders);
        Choice best = null;
        ReplicaMoves group = null;
        int[] destinations = {};
        for (int looks = 0; looks < entries.length && (best == null || looks < LOOKS); looks++) {
            long entry = entries[cursor[from]];
            cursor[from] = (cursor[from] + 1) % entries.length;
            if (group == null || !group.equals(candidates.group(entry))) {
                group = candidates.group(entry);
                destinations = destinations(group, from, byCount(entry, from, lower));
            }
            int p = LoadCandidates.partition(entry);
            if (destinations.length > 0 && !group.table().isFrozen(p)) {
                best = better(best, group, p, from, destinations);
            }
        }
        return best;
    }

    /** Those of {@code lower} that the aim admits, by their counts in the entry's group. */
    private int[] byCount(long entry, int from, int[] lower) {
        boolean hasReports = candidates.hasReports(entry);
        if (aim != Aim.SPREAD && (aim != Aim.WITHIN_SHARES || hasReports)) {
            return lower;
        }
        ReplicaMoves group = candidates.group(entry);
        int surplusMax = aim == Aim.SPREAD ? -1 : 0;
        return hasReports || surplus(group, from) <= 0
                ? new int[0]
                : Arrays.stream(lower)
                        .filter(b -> surplus(group, b) <= surplusMax)
                        .toArray();
    }

    /** Those of {@code lower} that may get something of the group: by index for {@link Change#LEADER}, and otherwise in the same order. */
    private int[] destinations(ReplicaMoves group, int from, int[] lower) {
        if (lower.length == 0
                || !group.fairShares().isCounted(from)
                || (change == Change.LEADER && group.table().width() < 2)) {
            return new int[0];
        }
        IntStream allowed = Arrays.stream(lower)
                .filter(b -> isOfLeaders
                        ? candidates.mayLead(group, b)
                        : group.fairShares().isCounted(b));
        return (change == Change.LEADER
                        ? allowed.sorted()
                        : allowed.filter(group::mayGet).filter(rackHasRoom(group, from)))
                .toArray();
    }

    /** How many partitions of the group the broker has beyond the floor of its share. */
    private int surplus(ReplicaMoves group, int b) {
        ReplicaTable table = group.table();
        return isOfLeaders
                ? table.firsts(b) - FairShares.floorOf(group.fairShares().of(b) / table.width())
                : table.replicas(b) - group.fairShares().floor(b);
    }

    /** Racks of unequal size stay uneven. Without this, every round would try each partition on each broker of the large ones. */
    private IntPredicate rackHasRoom(ReplicaMoves group, int from) {
        long[] held = new long[brokers.rackCount()];
        for (int b = 0; b < brokers.size(); b++) {
            held[brokers.rack(b)] += group.table().replicas(b);
        }
        long most = (long) group.fairShares().perRack() * group.table().partitions();
        return b -> brokers.rack(b) == brokers.rack(from) || held[brokers.rack(b)] < most;
    }

    /** The best step of this partition, if it is better than {@code best}. */
    private @Nullable Choice better(@Nullable Choice best, ReplicaMoves group, int p, int from, int[] destinations) {
        ReplicaTable table = group.table();
        long weight = loads.weight(table, p);
        if (aim == Aim.RELIEF && !totals.isLarge(weight)) {
            return best;
        }
        Choice found = best;
        for (int to : change == Change.LEADER ? standbysAmong(table, p, destinations) : destinations) {
            double benefit = totals.benefit(weight, from, to, aim == Aim.RELIEF);
            if (found != null && benefit <= found.benefit()) {
                if (change == Change.LEADER) {
                    continue;
                }
                break; // the other destinations are fuller
            }
            boolean fits = change == Change.LEADER
                    || (table.spreads(p, from, to, group.fairShares().perRack()) && table.staysApart(p, from, to));
            if (fits && isUseful(weight, from, to)) {
                found = new Choice(group, p, from, to, benefit);
            }
        }
        return found;
    }

    private static int[] standbysAmong(ReplicaTable table, int p, int[] sorted) {
        int[] found = new int[table.width()];
        int count = 0;
        for (int i = 1; i < table.width(); i++) {
            if (Arrays.binarySearch(sorted, table.at(p, i)) >= 0) {
                found[count++] = table.at(p, i);
            }
        }
        return Arrays.copyOf(found, count);
    }

    private boolean isUseful(long weight, int from, int to) {
        if (rollout != null && !rollout.mayTake(to, weight)) {
            return false;
        }
        return aim == Aim.RELIEF
                ? totals.isRelieved(weight, from, to, candidates.movableSmall(to, from, isOfLeaders))
                : totals.isImproved(weight, from, to);
    }
}
