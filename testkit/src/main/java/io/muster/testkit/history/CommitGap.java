package io.muster.testkit.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * A time without commits during which one majority of the voters was healthy and connected throughout. That majority had no working
 * leader.
 *
 * @param fromNanos the last commit, or the end of the last fault of this majority
 * @param toNanos the next commit, or the next fault of this majority
 * @param majority the voters
 */
public record CommitGap(long fromNanos, long toNanos, Set<Integer> majority) {
    /** A longer gap violates {@link Rule#MAJORITY_COMMITS}. */
    public static final Duration LIMIT = Duration.ofSeconds(5);

    /**
     * The longest gap between each two successive commits, in order of time.
     *
     * @param commitNanos when commits were seen, and the beginning and the end of the observation; in any order
     * @param voters their ids are 1 to this number
     */
    public static List<CommitGap> find(List<Long> commitNanos, List<FaultPeriod> faults, int voters) {
        List<Long> commits = commitNanos.stream().sorted().toList();
        List<FaultPeriod> byBeginning = faults.stream()
                .sorted(Comparator.comparingLong(FaultPeriod::fromNanos))
                .toList();
        List<Set<Integer>> majorities = majorities(voters);
        List<CommitGap> gaps = new ArrayList<>();
        for (int i = 1; i < commits.size(); i++) {
            long from = commits.get(i - 1);
            long to = commits.get(i);
            majorities.stream()
                    .flatMap(majority -> healthyPeriods(majority, from, to, byBeginning).stream())
                    .max(Comparator.comparing(CommitGap::length))
                    .ifPresent(gaps::add);
        }
        return gaps;
    }

    /** The smallest majorities; every larger one contains one of them. */
    private static List<Set<Integer>> majorities(int voters) {
        return IntStream.range(0, 1 << voters)
                .filter(mask -> Integer.bitCount(mask) == voters / 2 + 1)
                .<Set<Integer>>mapToObj(mask -> new TreeSet<>(IntStream.rangeClosed(1, voters)
                        .filter(id -> (mask & (1 << (id - 1))) != 0)
                        .boxed()
                        .toList()))
                .toList();
    }

    private static List<CommitGap> healthyPeriods(
            Set<Integer> majority, long fromNanos, long toNanos, List<FaultPeriod> byBeginning) {
        List<CommitGap> periods = new ArrayList<>();
        long healthySince = fromNanos;
        for (FaultPeriod fault : byBeginning) {
            if (fault.overlaps(healthySince, toNanos) && fault.impairs(majority)) {
                if (fault.fromNanos() > healthySince) {
                    periods.add(new CommitGap(healthySince, fault.fromNanos(), majority));
                }
                healthySince = fault.toNanos();
            }
        }
        if (healthySince < toNanos) {
            periods.add(new CommitGap(healthySince, toNanos, majority));
        }
        return periods;
    }

    public Duration length() {
        return Duration.ofNanos(toNanos - fromNanos);
    }

    public boolean isTooLong() {
        return length().compareTo(LIMIT) > 0;
    }
}
