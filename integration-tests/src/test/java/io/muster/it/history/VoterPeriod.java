package io.muster.it.history;

import java.util.Set;

/**
 * The time during which commits may have needed a majority of these voters. During a voter change, the periods of the old and the new
 * voters overlap.
 *
 * @param fromNanos before the change to these voters was requested
 * @param toNanos after the next change was complete
 */
public record VoterPeriod(long fromNanos, long toNanos, Set<Integer> voters) {
    boolean hasMajorityIn(Set<Integer> group) {
        return voters.stream().filter(group::contains).count() > voters.size() / 2;
    }
}
