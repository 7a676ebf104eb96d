package io.muster.controller.observed;

import io.muster.controller.placement.Setbacks.LeadFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.task.ExponentialBackoff;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        private long backoffNs;
        private long patienceNs;
        private int timeouts;
        private long timedOutNs;
        private boolean isTimedOut;
        private boolean wasDue;
        private long dueNs;
        private long reportedNs;
        private String reason = "";

        Streak(long resourceId, long nowNs) {
            this.resourceId = resourceId;
            this.reportedNs = nowNs;
        }

        void extend(long epoch, boolean timedOut, long usualOverrunNs, long nowNs) {
            isTimedOut = timedOut;
            leaderEpoch = epoch;
            length++;
            backoffNs = BACKOFF_NS.delay(length - IMMEDIATE_RETRIES);
            dueNs = reportedNs + backoffNs; // the previous leader's last report moved the partition
            if (timedOut) {
                // The call may be slow on every broker, so this wait has no cap.
                dueNs = nowNs + Math.max(patienceNs, 2 * usualOverrunNs);
                timeouts++;
                timedOutNs = nowNs;
                patienceNs = Math.max(BACKOFF_NS.max(), 4 * patienceNs);
            }
        }

        boolean isDue() {
            return reportedNs - dueNs >= 0;
        }

        /** True if the call has returned on the present leader, within the usual overrun or after timeouts on several brokers. */
        boolean wasMerelySlow(Observation observation, PartitionState partition) {
            return (timeouts > 1 || !wasDue)
                    && isTimedOut
                    && partition.leaderEpoch() == leaderEpoch
                    && observation.service(partition) == Service.SERVED;
        }

        LeadFailures summary() {
            return new LeadFailures(resourceId, List.copyOf(brokers.keySet()), leaderEpoch, isDue(), reason);
        }
    }

    private final Map<Integer, Streak> streaks = new HashMap<>();
    private final Map<Integer, LeadFailures> summaries = new ConcurrentHashMap<>();

    /** By how much healthy leaders miss their deadline. Without it, each return to the preferred broker would fail again. */
    private final LongestTimes overruns = new LongestTimes();

    Map<Integer, LeadFailures> view() {
        return Collections.unmodifiableMap(summaries);
    }

    /** The leader cannot serve the partition. Returns true for the first failure of a streak. */
    boolean report(PartitionState partition, Broker leader, String reason, boolean timedOut, long nowNs) {
        Streak streak = streaks.get(partition.slot());
        if (streak == null || streak.resourceId != partition.resource().id()) {
            streak = new Streak(partition.resource().id(), nowNs);
            streaks.put(partition.slot(), streak);
        }

        if (streak.leaderEpoch != partition.leaderEpoch()) {
            if (streak.brokers.keySet().equals(Set.of(leader.id()))) {
                streak.patienceNs = 0; // it came back as a last resort, and no other broker has been slow
            }
            streak.extend(
                    partition.leaderEpoch(),
                    timedOut,
                    overruns.longestNs(streak.resourceId, nowNs).orElse(0),
                    nowNs);
        }
        if (!timedOut) {
            streak.dueNs = Math.min(streak.dueNs, nowNs + streak.backoffNs);
        }
        streak.brokers.remove(leader.id());
        streak.brokers.put(leader.id(), leader.epoch());
        streak.reportedNs = nowNs;
        streak.reason = reason;
        summaries.put(partition.slot(), streak.summary());
        boolean isFirst = streak.isDue() && !streak.wasDue;
        streak.wasDue |= isFirst;
        return isFirst;
    }

    /** Forgets brokers that have restarted, and partitions that are served with no failure for {@code quietNs}. True if any was forgotten. */
    boolean prune(Observation observation, long quietNs, long nowNs) {
        MetadataImage image = observation.image();
        overruns.prune(nowNs);
        boolean changed = false;
        for (Iterator<Map.Entry<Integer, Streak>> entries = streaks.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Integer, Streak> entry = entries.next();
            int slot = entry.getKey();
            Streak streak = entry.getValue();
            if (image.isUsed(slot) && streak.wasMerelySlow(observation, image.partitionAt(slot))) {
                overruns.add(streak.resourceId, nowNs - streak.timedOutNs, nowNs);
                streak.isTimedOut = false;
            }
            boolean anyRestarted = streak.brokers
                    .entrySet()
                    .removeIf(failed -> image.broker(failed.getKey())
                            .filter(broker -> broker.epoch() == failed.getValue())
                            .isEmpty());
            if (streak.brokers.isEmpty()
                    || !image.isUsed(slot)
                    || (nowNs - streak.reportedNs >= quietNs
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
