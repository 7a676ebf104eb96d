package io.muster.testkit.invariant;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the checks of each invariant and the exemptions, and keeps the first violation. Not thread-safe. */
final class Tally {
    /** The highest number of an invariant. */
    static final int LAST = 29;

    private final long[] checks = new long[LAST + 1];
    private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);
    private @Nullable InvariantBroken first;

    /** Counts a check. */
    void checked(int number) {
        checks[number]++;
    }

    /** Counts the exemption if it applies. */
    boolean excuses(Exemption exemption, boolean applies) {
        if (applies) {
            exemptions.merge(exemption, 1L, Long::sum);
        }
        return applies;
    }

    Map<Exemption, Long> exemptions() {
        return new EnumMap<>(exemptions);
    }

    /** Keeps the first violation, because the caller may swallow exceptions. */
    InvariantBroken broken(int number, String what) {
        InvariantBroken broken = new InvariantBroken(number, what);
        if (first == null) {
            first = broken;
        }
        return broken;
    }

    Optional<InvariantBroken> first() {
        return Optional.ofNullable(first);
    }

    boolean isBroken() {
        return first != null;
    }

    /** Checks by invariant, without those that were never made. */
    Map<Integer, Long> byNumber() {
        Map<Integer, Long> made = new TreeMap<>();
        for (int number = 1; number <= LAST; number++) {
            if (checks[number] > 0) {
                made.put(number, checks[number]);
            }
        }
        return made;
    }
}
