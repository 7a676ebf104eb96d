package io.muster.it.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A time without commits during which one majority of the voters was healthy and connected throughout. That majority had no working
 * leader. During a voter change, it must be a majority of both the old and the new voters.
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
     * @param voters who voted when; together they cover the whole observation
     */
    public static List<CommitGap> find(List<Long> commitNanos, List<FaultPeriod> faults, List<VoterPeriod> voters) {
        List<Long> commits = commitNanos.stream().sorted().toList();
        Map<Set<Integer>, List<FaultPeriod>> excuses = new LinkedHashMap<>();
        groups(voters).forEach(group -> excuses.put(group, excuses(group, faults, voters)));
        List<CommitGap> gaps = new ArrayList<>();
        for (int i = 1; i < commits.size(); i++) {
            long from = commits.get(i - 1);
            long to = commits.get(i);
            excuses.entrySet().stream()
                    .flatMap(group -> healthyPeriods(group.getKey(), from, to, group.getValue()).stream())
                    .max(Comparator.comparing(CommitGap::length))
                    .ifPresent(gaps::add);
        }
        return gaps;
    }

    /** The times in which a group was impaired or no majority, ordered by their beginning. */
    private static List<FaultPeriod> excuses(Set<Integer> group, List<FaultPeriod> faults, List<VoterPeriod> voters) {
        Stream<FaultPeriod> outnumbered = voters.stream()
                .filter(period -> !period.hasMajorityIn(group))
                .map(period -> new FaultPeriod("no majority", period.fromNanos(), period.toNanos(), group, Set.of()));
        return Stream.concat(faults.stream().filter(fault -> fault.impairs(group)), outnumbered)
                .sorted(Comparator.comparingLong(FaultPeriod::fromNanos))
                .toList();
    }

    /** All sets of node ids from 1 to the highest that ever voted; each comes after its subsets. */
    private static List<Set<Integer>> groups(List<VoterPeriod> voters) {
        int highest =
                voters.stream().flatMap(period -> period.voters().stream()).reduce(0, Math::max);
        return IntStream.range(1, 1 << highest)
                .<Set<Integer>>mapToObj(mask -> new TreeSet<>(IntStream.rangeClosed(1, highest)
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
            if (fault.overlaps(healthySince, toNanos)) {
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
