package io.muster.controller.observed;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.RecentFailures.LeadFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.task.ExponentialBackoff;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** For each partition, the leaders that could not serve it and the backoff before the next one. Only {@link #view} is thread-safe. */
final class FailedLeads {
    private static final int IMMEDIATE_RETRIES = 2;
    private static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(1_000_000_000L, 60_000_000_000L);

    private static final class Streak {
        private final long resourceId;
        /** Broker epochs by broker id, in the order of the last failures. */
        private final Map<Integer, Long> brokers = new LinkedHashMap<>();

        private int length;
        private long leaderEpoch = -1;
        private long brokerEpoch = -1;
        /** Earlier leaders that have missed their timeout. A process that misses it again in a row counts once: no other was slow. */
        private int misses;

        private boolean isTimedOut;
        private boolean isSlow;
        private boolean isDue;
        private boolean wasDue;
        private long backoffEndNs;
        private long reportedNs;
        private String reason = "";

        Streak(long resourceId, long nowNs) {
            this.resourceId = resourceId;
            this.reportedNs = nowNs;
        }

        void add(long epoch, Broker leader, LeadReport report, long nowNs) {
            if (epoch != leaderEpoch) {
                leaderEpoch = epoch;
                length++;
                misses += isTimedOut && isDue && leader.epoch() != brokerEpoch ? 1 : 0;
                brokerEpoch = leader.epoch();
                // The previous leader's last report moved the partition.
                backoffEndNs = reportedNs + BACKOFF_NS.delay(length - IMMEDIATE_RETRIES);
            }
            isTimedOut = report.getTimedOut();
            isDue = isTimedOut ? hasMissedDoubledTimeout(report) : nowNs - backoffEndNs >= 0;
            reportedNs = nowNs;
        }

        /** The call may be slow on every broker, so the doubling has no cap. */
        private boolean hasMissedDoubledTimeout(LeadReport report) {
            return report.getStalledMs()
                    >= new ExponentialBackoff(Math.max(1, report.getTimeoutMs()), Long.MAX_VALUE).delay(misses + 1);
        }

        LeadFailures summary() {
            return new LeadFailures(resourceId, List.copyOf(brokers.keySet()), leaderEpoch, isDue, reason);
        }
    }

    private final Map<Integer, Streak> streaks = new HashMap<>();
    private final Map<Integer, LeadFailures> summaries = new ConcurrentHashMap<>();

    Map<Integer, LeadFailures> view() {
        return Collections.unmodifiableMap(summaries);
    }

    /** The leader cannot serve the partition. Returns true for the first failure of a streak. */
    boolean report(PartitionState partition, Broker leader, LeadReport report, long nowNs) {
        Streak streak = streaks.get(partition.slot());
        if (streak == null || streak.resourceId != partition.resource().id()) {
            streak = new Streak(partition.resource().id(), nowNs);
            streaks.put(partition.slot(), streak);
        }

        streak.add(partition.leaderEpoch(), leader, report, nowNs);
        streak.brokers.remove(leader.id());
        streak.brokers.put(leader.id(), leader.epoch());
        streak.reason = "Broker " + leader.id() + " failed to lead it: " + Sentences.brief(report.getReason());
        summaries.put(partition.slot(), streak.summary());
        boolean isFirst = streak.isDue && !streak.wasDue;
        streak.wasDue |= isFirst;
        return isFirst;
    }

    /** A call of the broker has succeeded after its timeout. */
    void succeededLate(int broker) {
        for (Streak streak : streaks.values()) {
            streak.isSlow |= (streak.isTimedOut || streak.misses > 0) && streak.brokers.containsKey(broker);
        }
    }

    /**
     * Forgets brokers that have restarted, and partitions that are served with no failure for {@code quietNs}. True if any was forgotten.
     *
     * @param slowNs applies instead if a leader was only slow, because the return to it is another long outage
     */
    boolean prune(Observation observation, long quietNs, long slowNs, long nowNs) {
        MetadataImage image = observation.image();
        boolean changed = false;
        for (Iterator<Map.Entry<Integer, Streak>> entries = streaks.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Integer, Streak> entry = entries.next();
            int slot = entry.getKey();
            Streak streak = entry.getValue();
            boolean anyRestarted = streak.brokers
                    .entrySet()
                    .removeIf(failed -> image.broker(failed.getKey())
                            .filter(broker -> broker.epoch() == failed.getValue())
                            .isEmpty());
            if (streak.brokers.isEmpty()
                    || !image.isUsed(slot)
                    || (nowNs - streak.reportedNs >= (streak.isSlow ? slowNs : quietNs)
                            && observation.service(image.partitionAt(slot)) != Service.UNSERVED)) {
                entries.remove();
                summaries.remove(slot);
                changed = true;
            } else if (anyRestarted) {
                summaries.put(slot, streak.summary());
                changed = true;
            }
        }
        return changed;
    }
}
