package io.muster.controller.duties;

import io.muster.controller.decide.balance.Throttle;
import io.muster.metadata.image.Broker;
import io.muster.metadata.image.ImageDelta;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps balance from adding to an overload. After a sign of strain (a late renewal of a lease, a missed release deadline), balance
 * starts nothing for evenness for a while, and then a few changes in each round, twice as many each second. A broker that has just
 * returned gets work along the same ramp. Not thread-safe.
 */
final class BalancePace {
    private static final long SECOND_NS = 1_000_000_000;

    /** The pause after the last sign of strain. */
    static final long PAUSE_NS = 3 * SECOND_NS;

    /** If the strain does not end, one small round runs after this time: uneven load may be its cause. */
    static final long LONGEST_PAUSE_NS = 30 * SECOND_NS;

    /** The limit at the start of a ramp. */
    static final int FIRST_STEP = 4;

    /** After this time a ramp no longer limits anything. */
    static final long RAMP_NS = 12 * SECOND_NS;

    /** By broker, when it was unfenced. */
    private final Map<Integer, Long> returnedNs = new HashMap<>();

    /** When the ramp after the last strain begins. */
    private long calmNs;

    private long lastRoundNs;

    BalancePace(long nowNs) {
        this.calmNs = nowNs - RAMP_NS;
        this.lastRoundNs = nowNs;
    }

    /** There was a sign of strain at that time. */
    void strained(long atNs) {
        if (atNs + PAUSE_NS - calmNs > 0) {
            calmNs = atNs + PAUSE_NS;
        }
    }

    void follow(ImageDelta delta, long nowNs) {
        for (ImageDelta.BrokerChange change : delta.brokers()) {
            Broker before = change.before();
            Broker after = change.after();
            if (after != null && after.isUnfenced() && (before == null || !before.isUnfenced())) {
                returnedNs.put(after.id(), nowNs);
            }
        }
    }

    /** The limits for a round that begins now. */
    Throttle nextRound(long nowNs) {
        if (nowNs - calmNs < 0 && nowNs - lastRoundNs < LONGEST_PAUSE_NS) {
            return new Throttle(0, Map.of());
        }
        lastRoundNs = nowNs;
        returnedNs.values().removeIf(sinceNs -> nowNs - sinceNs >= RAMP_NS);
        Map<Integer, Integer> byBroker = new HashMap<>();
        returnedNs.forEach((broker, sinceNs) -> byBroker.put(broker, ramp(nowNs - sinceNs)));
        return new Throttle(ramp(nowNs - calmNs), byBroker);
    }

    private static int ramp(long sinceNs) {
        return sinceNs >= RAMP_NS ? Integer.MAX_VALUE : FIRST_STEP << (int) Math.max(0, sinceNs / SECOND_NS);
    }
}
