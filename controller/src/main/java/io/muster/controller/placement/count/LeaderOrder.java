package io.muster.controller.placement.count;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Evens out who is preferred as leader, inside the replica sets, so no data moves. A surplus travels to a lack along the shortest
 * path of partitions (augmenting paths, as for bipartite matching); every path lowers what is outside the bands, so it ends.
 *
 * <p>Beside an {@linkplain ReplicaTable#hasAbsentSurplus absent surplus}, a broker that is down stays preferred for its share. The live ones share
 * all partitions, and those for which they stand in count as theirs.
 */
public final class LeaderOrder {
    /** Partitions of one broker that a search looks at before it turns to the next broker. */
    private static final int LOOKS = 512;

    private final ReplicaTable table;
    private final int brokerCount;
    private final double[] shares;
    private final int[] floor;
    private final int[] ceil;
    private final BitSet changed = new BitSet();
    private final IntStream.Builder inOrder = IntStream.builder();
    private int changes;

    /** Partitions by preferred broker, as linked lists; rebuilt for each run. */
    private final int[] head;

    private final int[] next;
    private final int[] previous;
    /** In how many of these partitions each broker is another replica than the preferred one. */
    private final int[] standby;

    private final boolean countsStandIns;
    /** By broker, the partitions that it leads because their preferred broker is down. All 0 unless they are counted. */
    private final int[] standIns;

    /** Each broker leads in proportion to its share of the replicas. */
    public LeaderOrder(ReplicaTable table, FairShares fairShares) {
        this.table = table;
        this.shares = proportionalShares(table, fairShares);
        this.brokerCount = table.brokers().size();
        this.floor = new int[brokerCount];
        this.ceil = new int[brokerCount];
        this.countsStandIns = table.hasAbsentSurplus(fairShares);
        this.standIns = new int[brokerCount];
        double liveShares = 0;
        for (int b = 0; b < brokerCount; b++) {
            liveShares += takesPart(b) ? shares[b] : 0;
        }
        for (int b = 0; b < brokerCount; b++) {
            double share = countsStandIns && takesPart(b) && liveShares > 0
                    ? shares[b] * table.partitions() / liveShares
                    : shares[b];
            floor[b] = FairShares.floorOf(share);
            ceil[b] = FairShares.ceilOf(share);
        }
        for (int p = 0; countsStandIns && p < table.partitions(); p++) {
            if (isLedByStandIn(p)) {
                standIns[table.firstLive(p)]++;
            }
        }
        this.head = new int[brokerCount];
        this.next = new int[table.partitions()];
        this.previous = new int[table.partitions()];
        this.standby = new int[brokerCount];
    }

    private boolean takesPart(int b) {
        return !countsStandIns || table.brokers().isLive(b);
    }

    private boolean isLedByStandIn(int p) {
        return table.first(p) >= 0 && !takesPart(table.first(p)) && table.firstLive(p) >= 0;
    }

    private int led(int b) {
        return table.firsts(b) + standIns[b];
    }

    private static double[] proportionalShares(ReplicaTable table, FairShares fairShares) {
        double[] shares = new double[table.brokers().size()];
        double total = 0;
        for (int b = 0; b < shares.length; b++) {
            total += fairShares.of(b);
        }
        for (int b = 0; b < shares.length && total > 0; b++) {
            shares[b] = fairShares.of(b) * table.partitions() / total;
        }
        return shares;
    }

    public double share(int broker) {
        return shares[broker];
    }

    /** True if a partition that prefers {@code from} may prefer {@code to} instead, without anybody leaving its band. */
    boolean mayShift(int from, int to) {
        return canGive(from) && hasRoom(to);
    }

    /**
     * Evens out once, changing at most about {@code limit} partitions. Returns them in the order of the changes, so that the next plan
     * continues a path that did not fit into a batch instead of reverting it.
     */
    public IntStream even(int limit) {
        if (table.width() < 2 || (!countsStandIns && isEven())) {
            return inOrder.build();
        }
        link();
        confirmStandIns(limit);
        run(this::isOver, this::isUnder, limit);
        run(this::isOver, this::hasRoom, limit);
        run(this::canGive, this::isUnder, limit);
        return inOrder.build();
    }

    /** A broker that is down keeps no more than its share. That moves no leadership. */
    private void confirmStandIns(int limit) {
        for (int p = 0; countsStandIns && p < table.partitions() && changes < limit; p++) {
            int absent = table.first(p);
            if (isLedByStandIn(p) && !table.isFrozen(p) && table.firsts(absent) > ceil[absent]) {
                int standIn = table.firstLive(p);
                if (table.brokers().mayGive(absent) && table.brokers().mayBePreferred(standIn)) {
                    shift(p, absent, standIn);
                    standIns[standIn]--;
                }
            }
        }
    }

    /** As {@link #even}, within the {@link RolloutShares}. It takes no path, which could lead through an outgoing broker. */
    public IntStream evenInRollout(int limit) {
        if (table.width() > 1) {
            link();
            RolloutShares limits = new RolloutShares(table.brokers(), b -> floor[b] - table.firsts(b));
            shiftDirectly(
                    b -> canGive(b) && limits.mayGive(b), b -> isUnder(b) && limits.mayTake(b), limit, limits::onTaken);
        }
        return inOrder.build();
    }

    boolean isEven() {
        for (int b = 0; b < brokerCount; b++) {
            if (isOver(b) || isUnder(b)) {
                return false;
            }
        }
        return true;
    }

    private boolean isOver(int b) {
        return takesPart(b) && led(b) > ceil[b] && table.brokers().mayGive(b);
    }

    private boolean isUnder(int b) {
        return takesPart(b) && led(b) < floor[b] && table.brokers().mayBePreferred(b);
    }

    private boolean hasRoom(int b) {
        return takesPart(b) && led(b) < ceil[b] && table.brokers().mayBePreferred(b);
    }

    private boolean canGive(int b) {
        return takesPart(b) && led(b) > floor[b] && table.brokers().mayGive(b);
    }

    private void run(IntPredicate gives, IntPredicate takes, int limit) {
        if (isAnyInReach(takes)) {
            shiftDirectly(gives, takes, limit, destination -> {});
        }
        while (changes < limit && isAnyInReach(takes) && augment(gives, takes, limit)) {
            // each path lowers what is outside the bands
        }
    }

    /** To a broker that is no standby there is no path, and the search for one would look at every partition. */
    private boolean isAnyInReach(IntPredicate takes) {
        for (int b = 0; b < brokerCount; b++) {
            if (standby[b] > 0 && takes.test(b)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Shifts what needs no path, in one look at every partition. A broker that has just joined takes from all others, and a search for
     * each of the last partitions that it can take would look at all of them again.
     */
    private void shiftDirectly(IntPredicate gives, IntPredicate takes, int limit, IntConsumer onShift) {
        for (int p = 0; p < table.partitions() && changes < limit; p++) {
            int source = table.first(p);
            if (source < 0 || !gives.test(source) || table.isFrozen(p)) {
                continue;
            }
            for (int i = 1; i < table.width(); i++) {
                int destination = table.at(p, i);
                if (destination >= 0 && takes.test(destination)) {
                    shift(p, source, destination);
                    onShift.accept(destination);
                    break;
                }
            }
        }
    }

    /**
     * Breadth-first from all sources at once to the nearest destination. Of a broker that is preferred by very many partitions the search looks
     * at some first and at the rest last: the first nearly always show which brokers can be reached from it.
     */
    private boolean augment(IntPredicate gives, IntPredicate takes, int limit) {
        int[] via = new int[brokerCount];
        int[] from = new int[brokerCount];
        Arrays.fill(from, -1);
        BitSet seen = new BitSet(brokerCount);
        int[] at = head.clone();
        int[] queue = new int[brokerCount];
        int first = 0;
        int count = 0;
        for (int b = 0; b < brokerCount; b++) {
            if (gives.test(b)) {
                seen.set(b);
                queue[count++] = b;
            }
        }
        while (count > 0) {
            int b = queue[first];
            first = (first + 1) % brokerCount;
            count--;
            int p = at[b];
            for (int looks = 0; looks < LOOKS && p >= 0; looks++) {
                for (int i = 1; i < table.width(); i++) {
                    int other = table.at(p, i);
                    if (other < 0 || seen.get(other) || !takesPart(other)) {
                        continue;
                    }
                    seen.set(other);
                    via[other] = p;
                    from[other] = b;
                    if (takes.test(other)) {
                        shift(other, via, from, source -> changes < limit && gives.test(source) && takes.test(other));
                        return true;
                    }
                    queue[(first + count++) % brokerCount] = other;
                }
                p = next[p];
            }
            at[b] = p;
            if (p >= 0) {
                queue[(first + count++) % brokerCount] = b;
            }
        }
        return false;
    }

    /** Shifts one partition for each step of the path, and goes on while there are more between the same brokers and it is wanted. */
    private void shift(int destination, int[] via, int[] from, IntPredicate goesOn) {
        boolean found = true;
        while (found) {
            int source = destination;
            for (int b = destination; from[b] >= 0; b = from[b]) {
                int p = via[b];
                source = from[b];
                via[b] = next[p];
                shift(p, source, b);
            }
            found = goesOn.test(source);
            for (int b = destination; found && from[b] >= 0; b = from[b]) {
                while (via[b] >= 0 && !table.holds(via[b], b)) {
                    via[b] = next[via[b]];
                }
                found = via[b] >= 0;
            }
        }
    }

    private void shift(int p, int source, int destination) {
        unlink(p, source);
        table.prefer(p, destination);
        linkTo(p, destination);
        standby[source]++;
        standby[destination]--;
        if (!changed.get(p)) {
            changes++;
            changed.set(p);
            inOrder.add(p);
        }
    }

    private void link() {
        Arrays.fill(head, -1);
        Arrays.fill(standby, 0);
        for (int p = table.partitions() - 1; p >= 0; p--) {
            if (!table.isFrozen(p) && table.first(p) >= 0) {
                linkTo(p, table.first(p));
                for (int i = 1; i < table.width(); i++) {
                    if (table.at(p, i) >= 0) {
                        standby[table.at(p, i)]++;
                    }
                }
            }
        }
    }

    private void linkTo(int p, int b) {
        next[p] = head[b];
        previous[p] = -1;
        if (head[b] >= 0) {
            previous[head[b]] = p;
        }
        head[b] = p;
    }

    private void unlink(int p, int b) {
        if (previous[p] >= 0) {
            next[previous[p]] = next[p];
        } else {
            head[b] = next[p];
        }
        if (next[p] >= 0) {
            previous[next[p]] = previous[p];
        }
    }
}
