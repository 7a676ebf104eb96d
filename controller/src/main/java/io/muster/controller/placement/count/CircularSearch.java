package io.muster.controller.placement.count;

import java.util.function.IntPredicate;

/**
 * Finds the first match in a list, from a start and around its end. A value that has failed the test is not tested again, so taking all
 * matches one by one costs one pass. Not thread-safe.
 */
final class CircularSearch {
    private final int[] values;
    private final int start;
    private final IntPredicate matches;
    private int failed;

    CircularSearch(int[] values, int start, IntPredicate matches) {
        this.values = values;
        this.start = start;
        this.matches = matches;
    }

    /** The first match other than {@code except}; -1 if there is none. */
    int first(int except) {
        failed = next(failed);
        int found = failed < values.length && at(failed) == except ? next(failed + 1) : failed;
        return found < values.length ? at(found) : -1;
    }

    private int next(int from) {
        int i = from;
        while (i < values.length && !matches.test(at(i))) {
            i++;
        }
        return i;
    }

    private int at(int i) {
        return values[(start + i) % values.length];
    }
}
