package io.muster.controller.decide.balance;

import java.util.Map;

/**
 * Limits for the changes of one round of {@link Balance} that only even the cluster out. Repairs, drains and policy changes are not
 * limited by it.
 *
 * @param changesMax most moves and hand-overs that the round may start for evenness
 * @param byBroker for brokers that have just returned: most moves, and most hand-overs, that each may take part in
 */
public record Throttle(int changesMax, Map<Integer, Integer> byBroker) {
    /** No limits. */
    public static final Throttle NONE = new Throttle(Integer.MAX_VALUE, Map.of());

    public Throttle {
        byBroker = Map.copyOf(byBroker);
    }

    int of(int broker) {
        return byBroker.getOrDefault(broker, Integer.MAX_VALUE);
    }
}
