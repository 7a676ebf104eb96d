package io.muster.controller.duties;

import io.muster.controller.decide.balance.Throttle;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.broker.Broker;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps balance from adding to an overload. A broker that shows strain (a late renewal of its lease, a missed release deadline) is left
 * alone for a while. Then it takes part in a few changes in each round, twice as many each second, like one that has just returned. If
 * several brokers show strain, the same holds for the whole cluster. Not thread-safe.
 */
final class BalancePace {
    private static final SafeLogger LOG = SafeLogger.of(BalancePace.class);
    private static final long SECOND_NS = 1_000_000_000;

    /** The pause after the last sign of strain. */
    static final long PAUSE_NS = 3 * SECOND_NS;

    /** If the strain does not end, one small round runs after this time: uneven load may be its cause. */
    static final long LONGEST_PAUSE_NS = 30 * SECOND_NS;

    /** The limit at the start of a ramp. */
    static final int FIRST_STEP = 4;

    /** After this time a ramp no longer limits anything. */
    static final long RAMP_NS = 12 * SECOND_NS;

    /** The cluster pauses if one in so many brokers is strained, and at least two are. */
    private static final int SHARE = 10;

    private final Supplier<Map<Integer, Long>> lateRenewalsNs;
    /** By broker, when its ramp begins. */
    private final Map<Integer, Long> rampNs = new HashMap<>();

    private long clusterRampNs;
    /** When a round last ran without anybody pausing. */
    private long unpausedNs;

    /** @param lateRenewalsNs by broker, when its lease was last renewed late */
    BalancePace(Supplier<Map<Integer, Long>> lateRenewalsNs, long nowNs) {
        this.lateRenewalsNs = lateRenewalsNs;
        this.clusterRampNs = nowNs - RAMP_NS;
        this.unpausedNs = nowNs;
    }

    /** The broker showed strain at that time. */
    void strained(int broker, long atNs) {
        rampNs.merge(broker, atNs + PAUSE_NS, Math::max);
    }

    void follow(ImageDelta delta, long nowNs) {
        for (ImageDelta.BrokerChange change : delta.brokers()) {
            Broker before = change.before();
            Broker after = change.after();
            if (after != null && after.isUnfenced() && (before == null || !before.isUnfenced())) {
                rampNs.merge(after.id(), nowNs, Math::max);
            }
        }
    }

    /** The limits for a round that begins now, in a cluster of so many brokers. */
    Throttle nextRound(int brokers, long nowNs) {
        lateRenewalsNs.get().forEach(this::strained);
        rampNs.values().removeIf(beginsNs -> nowNs - beginsNs >= RAMP_NS);
        long[] pausing = rampNs.values().stream()
                .mapToLong(Long::longValue)
                .filter(beginsNs -> beginsNs > nowNs)
                .sorted()
                .toArray();
        int several = Math.max(2, brokers / SHARE);
        if (pausing.length >= several) {
            if (nowNs - clusterRampNs >= RAMP_NS) {
                LOG.info(
                        "Balance is backing off: {} brokers had a late lease renewal or a late release",
                        pausing.length);
            }
            clusterRampNs = Math.max(clusterRampNs, pausing[pausing.length - several]);
        }
        boolean mayPause = pausing.length > 0 && nowNs - unpausedNs < LONGEST_PAUSE_NS;
        unpausedNs = mayPause ? unpausedNs : nowNs;
        Map<Integer, Integer> byBroker = new HashMap<>();
        rampNs.forEach((broker, beginsNs) -> byBroker.put(broker, limit(nowNs - beginsNs, mayPause)));
        return new Throttle(limit(nowNs - clusterRampNs, mayPause), byBroker);
    }

    private static int limit(long sinceRampNs, boolean mayPause) {
        if (sinceRampNs < 0) {
            return mayPause ? 0 : FIRST_STEP;
        }
        return sinceRampNs >= RAMP_NS ? Integer.MAX_VALUE : FIRST_STEP << (int) (sinceRampNs / SECOND_NS);
    }
}
