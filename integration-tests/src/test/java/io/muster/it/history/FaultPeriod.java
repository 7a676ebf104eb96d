package io.muster.it.history;

import java.util.Set;

/**
 * A fault, and the time during which it was in force.
 *
 * @param what for people
 * @param fromNanos before it was injected
 * @param toNanos after it was repaired
 * @param nodes the nodes that were down or impaired
 * @param links the pairs of nodes whose connection was impaired, in one direction or in both
 */
public record FaultPeriod(String what, long fromNanos, long toNanos, Set<Integer> nodes, Set<Set<Integer>> links) {
    /** True if it impairs one of these nodes or a connection between two of them. */
    boolean impairs(Set<Integer> group) {
        return nodes.stream().anyMatch(group::contains) || links.stream().anyMatch(group::containsAll);
    }

    /** True if it was in force at some time between the two. */
    public boolean overlaps(long beginNanos, long endNanos) {
        return fromNanos < endNanos && toNanos > beginNanos;
    }
}
