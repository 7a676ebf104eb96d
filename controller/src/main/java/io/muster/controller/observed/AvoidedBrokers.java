package io.muster.controller.observed;

import io.muster.controller.placement.rules.RecentFailures.Trust;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** The brokers on which work has failed. Each relapse doubles the period of avoidance, and a restart ends it. Not thread-safe. */
final class AvoidedBrokers {
    private static final long FIRST_NS = 60_000_000_000L;

    private record Period(long brokerEpoch, int count, long endNs, boolean isForTimeouts) {}

    private final Map<Integer, Period> periods = new HashMap<>();
    private Set<Integer> onTrial = Set.of();
    private long longestNs = FIRST_NS;

    void limitTo(long periodNs) {
        longestNs = periodNs;
    }

    long firstPeriodNs() {
        return Math.min(FIRST_NS, longestNs);
    }

    /** Failures during a period have the same cause, and do not extend it. */
    void avoid(Broker broker, boolean isTimeout, long nowNs) {
        Period last = periods.get(broker.id());
        if (last == null || last.brokerEpoch() != broker.epoch()) {
            begin(broker, 1, isTimeout, nowNs);
        } else if (nowNs - last.endNs() >= 0) {
            begin(broker, last.count() + 1, isTimeout, nowNs);
        } else if (!isTimeout) {
            periods.put(broker.id(), new Period(last.brokerEpoch(), last.count(), last.endNs(), false));
        }
    }

    /** The broker was only slow, unless something else has failed on it too. */
    void succeededLate(Broker broker) {
        periods.computeIfPresent(broker.id(), (id, period) -> period.isForTimeouts() ? null : period);
    }

    private void begin(Broker broker, int count, boolean isTimeout, long nowNs) {
        long lengthNs = new ExponentialBackoff(FIRST_NS, longestNs).delay(count);
        periods.put(broker.id(), new Period(broker.epoch(), count, nowNs + lengthNs, isTimeout));
    }

    /** A hang takes longer to show than probation lasts, so a trial that begins during probation runs until its outcome is known. */
    void updateTrials(IntPredicate hasUnprovenWork, long nowNs) {
        Set<Integer> open = new HashSet<>();
        periods.forEach((id, period) -> {
            Trust trust = trustAfter(id, nowNs - period.endNs());
            if ((trust == Trust.PROBATION || trust == Trust.ON_TRIAL) && hasUnprovenWork.test(id)) {
                open.add(id);
            }
        });
        onTrial = open;
    }

    Map<Integer, Trust> trust(MetadataImage image, long nowNs) {
        periods.entrySet()
                .removeIf(entry -> nowNs - entry.getValue().endNs() >= longestNs
                        || image.broker(entry.getKey())
                                .filter(broker ->
                                        broker.epoch() == entry.getValue().brokerEpoch())
                                .isEmpty());
        Map<Integer, Trust> trust = new TreeMap<>();
        periods.forEach((id, period) -> trust.put(id, trustAfter(id, nowNs - period.endNs())));
        return trust;
    }

    private Trust trustAfter(int broker, long sinceEndNs) {
        if (sinceEndNs < 0) {
            return Trust.AVOIDED;
        }
        if (onTrial.contains(broker)) {
            return Trust.ON_TRIAL;
        }
        return sinceEndNs < firstPeriodNs() / 4 ? Trust.PROBATION : Trust.RECOVERED;
    }
}
