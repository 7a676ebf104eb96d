package io.muster.controller.placement.load;

import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The total weight on each broker, of leaderships or of replicas, and the rules for which moves are worth making. A broker's <em>level</em>
 * is its total divided by its capacity. The rules compare two brokers instead of one with the mean, because tags, racks or one huge partition
 * can put the mean out of reach. Not thread-safe.
 */
public final class LoadTotals {
    /** The destination of a move, with the partition, must stay this far below the level that the source had. */
    private static final double TOLERANCE = 0.08;

    /** How far a recorded load may be below the true one, by hysteresis and noise. */
    private static final double ERROR = 0.3;

    /** A partition is <em>large</em> above this part of the mean total. */
    private static final double LARGE = 0.1;

    private final BrokerIndex brokers;
    private final double largeAbove;
    private final long[] all;
    private final long[] large;
    private final double[] squares;
    /** The effect of the planned moves that could not start. */
    private final long[] waiting;

    /** @param sum of the whole cluster */
    LoadTotals(BrokerIndex brokers, long sum) {
        long live = IntStream.range(0, brokers.size()).filter(brokers::isLive).count();
        this.brokers = brokers;
        this.largeAbove = LARGE * sum / Math.max(1, live);
        this.all = new long[brokers.size()];
        this.large = new long[brokers.size()];
        this.squares = new double[brokers.size()];
        this.waiting = new long[brokers.size()];
    }

    /** Either broker may be -1. */
    void move(long weight, int from, int to, boolean hasStarted) {
        add(-weight, from, hasStarted);
        add(weight, to, hasStarted);
    }

    private void add(long weight, int b, boolean hasStarted) {
        if (b >= 0 && hasStarted) {
            all[b] += weight;
            squares[b] += (double) weight * Math.abs(weight);
            large[b] += isLarge(Math.abs(weight)) ? weight : 0;
        } else if (b >= 0) {
            waiting[b] += weight;
        }
    }

    public long of(int b) {
        return all[b];
    }

    boolean isLarge(long weight) {
        return weight > largeAbove;
    }

    double level(int b) {
        return level(all[b], b);
    }

    /** The level of the large partitions alone. */
    double largeLevel(int b) {
        return level(large[b], b);
    }

    /**
     * The level that a destination may really have. The errors of many light partitions cancel out, but not that of one heavy partition.
     * Without this, its broker would be filled up and emptied again at each fluctuation.
     */
    double upperLevel(int b) {
        return (all[b] + ERROR * Math.sqrt(Math.max(0, squares[b]))) / brokers.capacity(b);
    }

    double plannedLevelWith(long weight, int b) {
        return level(all[b] + waiting[b] + weight, b);
    }

    private double level(long total, int b) {
        return (double) total / brokers.capacity(b);
    }

    static boolean isClearlyBelow(double level, double other) {
        return level < (1 - TOLERANCE) * other;
    }

    /** True if the move evens out the totals. A large partition must also even out the large ones, or it could undo {@link #isRelieved}. */
    public boolean isImproved(long weight, int from, int to) {
        return isClearlyBelow(upperLevel(to) + level(weight, to), level(from))
                && (!isLarge(weight) || level(large[to] + weight, to) < largeLevel(from));
    }

    /**
     * True if the move of a large partition evens out the totals once the destination has passed on small ones.
     *
     * @param movable the weight of those small ones
     */
    boolean isRelieved(long weight, int from, int to, long movable) {
        return isLarge(weight) && isClearlyBelow(upperLevel(to) + level(weight - movable, to), largeLevel(from));
    }

    /** How much a move lowers the higher level of its two brokers, by all partitions or by the large ones. */
    double benefit(long weight, int from, int to, boolean ofLarge) {
        long[] totals = ofLarge ? large : all;
        return level(totals[from], from) - Math.max(level(totals[from] - weight, from), level(totals[to] + weight, to));
    }

    /** The broker's part of the whole, by its capacity among the counted ones. */
    public double share(int b, IntPredicate isCounted) {
        return isCounted.test(b) ? (double) Arrays.stream(all).sum() * brokers.capacity(b) / capacity(isCounted) : 0;
    }

    private long capacity(IntPredicate isCounted) {
        return IntStream.range(0, all.length)
                .filter(isCounted)
                .mapToLong(brokers::capacity)
                .sum();
    }

    /** How much of a new weight each broker should get: its part by capacity, less what it has beyond the tolerance above the median. */
    double[] roomFor(double added, boolean[] counted) {
        double[] levels = IntStream.range(0, all.length)
                .filter(b -> counted[b])
                .mapToDouble(this::level)
                .sorted()
                .toArray();
        double limit = levels[(levels.length - 1) / 2] / (1 - TOLERANCE);
        double perCapacity = added / capacity(b -> counted[b]);
        double[] room = new double[all.length];
        for (int b = 0; b < room.length; b++) {
            double excess = Math.max(0, level(b) - limit);
            room[b] = brokers.capacity(b) * Math.max(excess == 0 ? 1 : 1 - excess / perCapacity, CapacityLeft.LEAST);
        }
        return room;
    }
}
