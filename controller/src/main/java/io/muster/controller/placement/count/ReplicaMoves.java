package io.muster.controller.placement.count;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.controller.placement.rules.VersionPreference;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which replicas of one resource move: only brokers outside the band [floor, ceil] of their fair share give or take, so
 * what moves is the least possible unless a rule forces more. When a rule blocks every direct move of a source, a chain of two
 * moves through a third broker is tried. Not thread-safe.
 */
public final class ReplicaMoves {
    /**
     * Replicas that the search for chains may look at. Where the rules block nearly everything it would look at all of them for each pair of
     * brokers, and the controller would do nothing else.
     */
    private static final long MOST_LOOKS = 4_000_000;

    /** Gives nothing: the partition lacks a replica. */
    public static final int NOBODY = -1;

    private final ReplicaTable table;
    private final FairShares fairShares;
    private final MoveSink sink;
    private final @Nullable Loads loads;
    private int @Nullable [][] byBroker;
    /** By source and destination. */
    private final Map<Long, Searches> searches = new HashMap<>();

    private long looks;
    private boolean hasMoved;
    /** A postponed partition has a replica that its broker could give. */
    private boolean hasPostponed;

    private record Searches(CircularSearch best, CircularSearch all) {}

    /** Takes each move that was chosen. */
    public interface MoveSink {
        /** False when no more moves are wanted. */
        boolean hasRoom();

        /** False for a broker that is to get no replica now, although the rules allow it. */
        boolean accepts(int broker);

        /** {@code to} takes the replica of {@code from}, or a missing one for {@link #NOBODY}. False if the move must wait. */
        boolean move(ReplicaTable table, int partition, int from, int to);
    }

    /** Orders destinations by the loads that brokers report. */
    public interface Loads {
        /** Negative if {@code a} is a better destination than {@code b} for the replica on {@code from}. */
        int compareDestinations(ReplicaTable table, int partition, int from, int a, int b);
    }

    public ReplicaMoves(ReplicaTable table, FairShares fairShares, MoveSink sink) {
        this(table, fairShares, sink, null);
    }

    /** @param loads if present, a replica that must move goes to a broker with the least load; the fair shares only break ties */
    public ReplicaMoves(ReplicaTable table, FairShares fairShares, MoveSink sink, @Nullable Loads loads) {
        this.loads = loads;
        this.table = table;
        this.fairShares = fairShares;
        this.sink = sink;
    }

    public ReplicaTable table() {
        return table;
    }

    public FairShares fairShares() {
        return fairShares;
    }

    /** Moves until every broker is inside its band, nothing more can move, or the sink is full. */
    public void even() {
        if (isEven()) {
            return;
        }
        run(this::isOver, this::isUnder, true);
        run(this::isOver, this::hasRoom, true);
        run(this::canGive, this::isUnder, !isSurplusOnTheWay());
    }

    private boolean isEven() {
        return !isAny(b -> table.replicas(b) < fairShares.floor(b) || table.replicas(b) > fairShares.ceil(b));
    }

    /** Leaves a partition to a later plan. */
    public void postpone(int p) {
        table.freeze(p);
        hasPostponed |=
                IntStream.range(0, table.width()).map(i -> table.at(p, i)).anyMatch(b -> b >= 0 && canGive(b));
    }

    /** True if this plan has chosen a move, or has left one to a later plan. Moves of earlier plans do not count, so a stalled one delays nothing. */
    public boolean isChanging() {
        return hasMoved || ((hasPostponed || !sink.hasRoom()) && !isEven());
    }

    /** As {@link #even}, within the {@link RolloutShares}. Outgoing brokers give first, because their replicas move anyway. */
    public void evenInRollout() {
        VersionPreference versions = table.brokers().versions();
        RolloutShares shares = new RolloutShares(table.brokers(), b -> fairShares.floor(b) - table.replicas(b));
        IntPredicate takes = b -> isUnder(b) && shares.mayTake(b);
        run(b -> canGive(b) && !versions.isIncoming(b), takes, false, shares::onTaken);
        run(b -> canGive(b) && shares.mayGive(b), takes, false, shares::onTaken);
    }

    /** As {@link #even}, but only leaving brokers give. In a rollout, outgoing ones are left to {@link #replace}. */
    public void drain() {
        IntPredicate leaves = b -> table.brokers().use(b) == BrokerUse.LEAVING
                && isOver(b)
                && !table.brokers().versions().isDeparting(b);
        run(leaves, b -> isUnder(b) && !isAvoided(b), false);
        run(leaves, b -> hasRoom(b) && !isAvoided(b), false);
    }

    /** Moves replicas off brokers that may not keep them, within the fair shares where possible. Then {@link #separate}. */
    public void conform() {
        IntPredicate isMisplaced = b -> table.replicas(b) > 0
                && table.brokers().isMisplaced(table.brokers().id(b), table.resource());
        if (isAny(isMisplaced)) {
            moveOff(isMisplaced);
        }
        separate();
    }

    private void moveOff(IntPredicate isMisplaced) {
        if (loads == null) {
            run(isMisplaced, this::isUnder, false);
            run(isMisplaced, this::hasRoom, false);
        }
        for (int b = 0; b < table.brokers().size() && sink.hasRoom(); b++) {
            for (int p : isMisplaced.test(b) ? partitionsOf(b) : new int[0]) {
                int to = sink.hasRoom() && !table.isFrozen(p) ? best(p, b, false) : NOBODY;
                if (to != NOBODY) {
                    move(p, b, to);
                }
            }
        }
    }

    private boolean isAvoided(int b) {
        return table.brokers().recentFailures().avoids(table.brokers().id(b));
    }

    /** True if a broker above its ceiling has partitions that cannot move just now: what others lack comes from it later. */
    private boolean isSurplusOnTheWay() {
        return table.movingReplicas().anyMatch(b -> b >= 0 && isOver(b));
    }

    private boolean isOver(int b) {
        return mayGive(b) && table.replicas(b) > fairShares.ceil(b);
    }

    boolean canGive(int b) {
        return mayGive(b) && table.replicas(b) > fairShares.floor(b);
    }

    private boolean isUnder(int b) {
        return mayGet(b) && table.replicas(b) < fairShares.floor(b);
    }

    boolean hasRoom(int b) {
        return mayGet(b) && table.replicas(b) < fairShares.ceil(b);
    }

    public boolean mayGet(int b) {
        return table.brokers().mayReceive(b, table.resource()) && sink.accepts(b);
    }

    private boolean mayGive(int b) {
        return table.brokers().mayRebalance(b);
    }

    private void run(IntPredicate gives, IntPredicate takes, boolean byChainToo) {
        run(gives, takes, byChainToo, destination -> {});
    }

    /** @param byChainToo whether to search for a chain, which takes long, where nothing can move directly */
    private void run(IntPredicate gives, IntPredicate takes, boolean byChainToo, IntConsumer onDirectMove) {
        BitSet stuck = new BitSet();
        while (sink.hasRoom()) {
            int source = mostLoaded(gives, stuck);
            if (source < 0) {
                return;
            }
            int[] destinations = leastLoadedFirst(takes);
            if (destinations.length == 0) {
                return;
            }
            int destination = moveDirectly(source, destinations);
            if (destination != NOBODY) {
                onDirectMove.accept(destination);
            } else if (!(byChainToo && moveByChain(source, destinations))) {
                stuck.set(source);
            }
        }
    }

    private int mostLoaded(IntPredicate gives, BitSet stuck) {
        int best = -1;
        for (int b = 0; b < table.brokers().size(); b++) {
            if (gives.test(b) && !stuck.get(b) && (best < 0 || surplus(b) > surplus(best))) {
                best = b;
            }
        }
        return best;
    }

    private boolean isAny(IntPredicate broker) {
        return mostLoaded(broker, new BitSet(0)) >= 0;
    }

    private double surplus(int b) {
        return table.replicas(b) - fairShares.of(b);
    }

    private int[] leastLoadedFirst(IntPredicate takes) {
        return IntStream.range(0, table.brokers().size())
                .filter(takes)
                .boxed()
                .sorted((a, b) -> {
                    int byRatio = Double.compare(fullness(a), fullness(b));
                    return byRatio != 0 ? byRatio : Integer.compare(a, b);
                })
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private double fullness(int b) {
        double quota = fairShares.of(b);
        return quota <= 0 ? Double.MAX_VALUE : (table.replicas(b) + 1) / quota;
    }

    /** To a broker of the same rack if there is one: that changes nothing for the racks, so a partition is found at once. Returns the destination. */
    private int moveDirectly(int source, int[] destinations) {
        BrokerIndex brokers = table.brokers();
        for (boolean inRack : new boolean[] {true, false}) {
            for (int to : destinations) {
                int p = (brokers.rack(to) == brokers.rack(source)) == inRack ? find(source, to, -1) : -1;
                if (p >= 0) {
                    move(p, source, to);
                    return to;
                }
            }
        }
        return NOBODY;
    }

    private boolean moveByChain(int source, int[] destinations) {
        if (Arrays.stream(partitionsOf(source)).noneMatch(p -> !table.isFrozen(p) && table.holds(p, source))) {
            return false;
        }
        for (int destination : destinations) {
            for (int middle = 0; middle < table.brokers().size(); middle++) {
                if (middle == source || middle == destination || !mayGive(middle) || !fairShares.isCounted(middle)) {
                    continue;
                }
                looks += partitionsOf(middle).length;
                if (looks > MOST_LOOKS) {
                    return false;
                }
                int second = find(middle, destination, -1);
                int first = second < 0 ? -1 : find(source, middle, second);
                if (first >= 0) {
                    move(second, middle, destination);
                    move(first, source, middle);
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * A partition whose replica can go from {@code from} to {@code to}, or -1. One that does not prefer {@code from} as its leader
     * comes first: moving a standby interrupts nobody. But beside an {@linkplain ReplicaTable#hasAbsentSurplus absent surplus}, one that
     * only {@code from} can lead does, because nothing else takes that leadership from it. The search starts at a stable hash, so that gifts are spread.
     */
    int find(int from, int to, int except) {
        if (!mayGet(to)) {
            return -1;
        }
        Searches begun = searches.computeIfAbsent(from * 65_537L + to, pair -> {
            int[] list = partitionsOf(from);
            int start = list.length == 0
                    ? 0
                    : StableHash.below(
                            list.length, StableHash.mix(table.resource().id(), pair));
            IntPredicate fits = p -> mayMove(p, from, to);
            IntPredicate isBest =
                    table.hasAbsentSurplus(fairShares) ? p -> table.isSoleLive(p, from) : p -> table.first(p) != from;
            return new Searches(
                    new CircularSearch(list, start, isBest.and(fits)), new CircularSearch(list, start, fits));
        });
        int best = begun.best().first(except);
        return best >= 0 ? best : begun.all().first(except);
    }

    /** Only a move of the partition changes the answer, and that freezes it. */
    private boolean mayMove(int p, int from, int to) {
        return !table.isFrozen(p)
                && table.holds(p, from)
                && table.spreads(p, from, to, fairShares.perRack())
                && table.staysApart(p, from, to)
                && !(crowds(p, from, to) && !fairShares.isCounted(from));
    }

    /** A replica that must leave its broker stays in a rack that has too many only as the last choice of {@link #best}. */
    private boolean crowds(int p, int from, int to) {
        return table.inRack(p, from, to) >= fairShares.perRack();
    }

    /** Returns false if the move must wait. */
    public boolean move(int p, int from, int to) {
        boolean hasStarted = sink.move(table, p, from, to);
        table.move(p, from, to, hasStarted);
        table.freeze(p);
        hasMoved = true;
        return hasStarted;
    }

    /** Moves replicas out of racks that hold more of one partition than they have to. */
    public void spreadOverRacks() {
        if (fairShares.perRack() >= table.width()) {
            return;
        }
        for (int p = 0; p < table.partitions() && sink.hasRoom(); p++) {
            if (!table.isCrowded(p, fairShares.perRack())) {
                continue;
            }
            for (int i = 0; i < table.width() && !table.isFrozen(p); i++) {
                int from = table.at(p, i);
                if (from >= 0 && mayGive(from) && table.inRack(p, NOBODY, from) > fairShares.perRack()) {
                    replace(p, from, true);
                }
            }
        }
    }

    /** Moves replicas away from brokers that hold what their partition is kept apart from, where another broker can take them. */
    public void separate() {
        boolean isApart = table.resource().affinity().isApart();
        for (int p = 0; isApart && p < table.partitions() && sink.hasRoom(); p++) {
            for (int i = 0; i < table.width() && !table.isFrozen(p); i++) {
                int from = table.at(p, i);
                int to = from >= 0 && table.avoids(p, from) && mayGive(from) ? best(p, from, false) : NOBODY;
                if (to >= 0 && !table.avoids(p, to)) {
                    move(p, from, to);
                }
            }
        }
    }

    /**
     * Gives the replica of {@code from} to the broker that is fullest least and passes every rule; false if there is none. One that holds what
     * the partition is kept apart from comes last.
     *
     * @param otherRack only to another rack
     */
    public boolean replace(int p, int from, boolean otherRack) {
        int best = otherRack ? best(p, from, true) : bestWithRoom(p, from);
        if (best >= 0) {
            move(p, from, best);
        }
        return best >= 0;
    }

    /** Gives a missing replica to the broker that is fullest least and passes every rule, if there is one. */
    public void add(int p) {
        int best = bestWithRoom(p, NOBODY);
        if (best >= 0) {
            sink.move(table, p, NOBODY, best);
            table.take(p, best);
            table.freeze(p);
        }
    }

    /** Gives the replica of a move's target to another broker. Returns it, or -1. */
    public int redirect(int p, int target, IntPredicate isWanted) {
        int to = trusted(p, target, isWanted);
        if (to >= 0) {
            table.move(p, target, to, true);
        }
        return to;
    }

    /** If the racks that should get the replica are full, one more copy in another rack is better than a missing copy. */
    private int bestWithRoom(int p, int from) {
        if (!table.brokers().hasAnyRoom()) {
            return NOBODY;
        }
        int best = best(p, from, false);
        for (int perRack = fairShares.perRack();
                best < 0 && perRack < table.width() && isAnyCandidateFull(p, from, perRack);
                perRack++) {
            best = best(p, from, perRack + 1, b -> !isAvoided(b));
        }
        return best;
    }

    private boolean isAnyCandidateFull(int p, int from, int perRack) {
        for (int b = 0; b < table.brokers().size(); b++) {
            if (table.brokers().lacksOnlyRoom(b, table.resource()) && table.spreads(p, from, b, perRack)) {
                return true;
            }
        }
        return false;
    }

    private int best(int p, int from, boolean otherRack) {
        BrokerIndex brokers = table.brokers();
        IntPredicate isWanted = b -> !(otherRack && brokers.rack(b) == brokers.rack(from));
        int best = best(p, from, fairShares.perRack(), isWanted);
        boolean replacesFailed = from >= 0
                && brokers.recentFailures()
                        .stalls()
                        .containsKey(new ReplicaId(table.group().slot(p), brokers.id(from)));
        if (otherRack || !(replacesFailed || (best >= 0 && isAvoided(best)))) {
            return best;
        }
        int trusted = trusted(p, from, isWanted);
        return trusted >= 0 || replacesFailed ? trusted : best;
    }

    /** The best broker that is not avoided. If the rack rule leaves none, one more copy in a rack is better than a missing copy. */
    private int trusted(int p, int from, IntPredicate isWanted) {
        IntPredicate isTrusted = b -> isWanted.test(b) && !isAvoided(b);
        int best = best(p, from, fairShares.perRack(), isTrusted);
        return best >= 0 ? best : best(p, from, fairShares.perRack() + 1, isTrusted);
    }

    private int best(int p, int from, int perRack, IntPredicate isWanted) {
        int best = -1;
        for (int b = 0; b < table.brokers().size(); b++) {
            if (fairShares.isCounted(b)
                    && mayGet(b)
                    && isWanted.test(b)
                    && table.spreads(p, from, b, perRack)
                    && (best < 0 || isBetter(p, from, b, best))) {
                best = b;
            }
        }
        return best;
    }

    private boolean isBetter(int p, int from, int a, int b) {
        if (crowds(p, from, a) != crowds(p, from, b)) {
            return crowds(p, from, b);
        }
        if (table.avoids(p, a) != table.avoids(p, b)) {
            return table.avoids(p, b);
        }
        VersionPreference versions = table.brokers().versions();
        if (versions.isDeparting(from) && versions.prefers(a) != versions.prefers(b)) {
            return versions.prefers(a);
        }
        int byLoad = loads == null ? 0 : loads.compareDestinations(table, p, from, a, b);
        int byRatio = byLoad != 0 ? byLoad : Double.compare(fullness(a), fullness(b));
        if (byRatio != 0) {
            return byRatio < 0;
        }
        long salt = table.resource().id() * 31 + p;
        return StableHash.mix(salt, a) < StableHash.mix(salt, b);
    }

    /** The list is made once; later moves only make entries stale, which {@link #find} checks. */
    private int[] partitionsOf(int broker) {
        if (byBroker == null) {
            byBroker = table.byBroker();
        }
        return byBroker[broker];
    }
}
