package io.muster.controller.decide.balance;

import io.muster.controller.placement.rules.RecentFailures;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits for one round of {@link Balance}, on the changes that a pause of balance would stop. Drains and the replacement of lost replicas
 * are not limited.
 *
 * @param changesMax most moves and hand-overs that the round may start for evenness
 * @param byBroker for brokers that are strained or have just returned: most moves, and most hand-overs, that each may take part in
 * @param startsMoves false for a round that only continues hand-overs, and so does not read every partition
 */
public record Throttle(int changesMax, Map<Integer, Integer> byBroker, boolean startsMoves) {
    /** No limits. */
    public static final Throttle NONE = new Throttle(Integer.MAX_VALUE, Map.of());

    public Throttle {
        byBroker = Map.copyOf(byBroker);
    }

    public Throttle(int changesMax, Map<Integer, Integer> byBroker) {
        this(changesMax, byBroker, true);
    }

    public Throttle onlyHandOvers() {
        return new Throttle(changesMax, byBroker, false);
    }

    int of(int broker) {
        return byBroker.getOrDefault(broker, Integer.MAX_VALUE);
    }

    /** These limits, and one change at a time for each broker on probation. */
    Throttle with(RecentFailures recentFailures) {
        Map<Integer, Integer> limits = new HashMap<>(byBroker);
        recentFailures.trust().forEach((broker, trust) -> {
            if (trust == RecentFailures.Trust.PROBATION) {
                limits.merge(broker, 1, Math::min);
            }
        });
        return new Throttle(changesMax, limits, startsMoves);
    }
}
