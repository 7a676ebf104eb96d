package io.muster.it.history;

import java.util.List;

/**
 * The size of a run. A small run proves nothing, so it does not pass.
 *
 * @param operations that reached a controller
 * @param faults that were injected and repaired
 */
public record RunSize(int operations, int faults) {
    /** The smallest number of operations for a valid run. */
    public static final int OPERATIONS_MIN = 10_000;
    /** The smallest number of faults for a valid run. */
    public static final int FAULTS_MIN = 30;

    public boolean isEnough() {
        return operations >= OPERATIONS_MIN && faults >= FAULTS_MIN;
    }

    /** The problem if the run is too small; otherwise empty. */
    public List<Violation> check() {
        return isEnough()
                ? List.of()
                : List.of(new Violation(
                        Rule.LARGE_ENOUGH,
                        operations + " operations and " + faults + " faults; at least " + OPERATIONS_MIN + " and "
                                + FAULTS_MIN + " are needed"));
    }
}
