package io.muster.controller.placement.rules;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Affinity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What has recently failed or stalled on running brokers. It is soft state: a new controller starts without it and learns it again from the
 * brokers' reports. Thread-safe.
 *
 * @param version changes whenever a balance round may decide differently
 * @param stalls the replicas that are not progressing normally
 * @param trust by broker id; a broker that is not listed is {@link Trust#FULL}
 * @param leads by slot; a live view, because an outage can put every partition in it
 * @param triedTargets by slot, the targets from which its move was redirected, the most recent last
 * @param busy the slots of partitions with a long guarded action, or with a hand-over that waits for slow callbacks
 * @param awaitingOwner the slots of partitions whose owner has not agreed to an optional move within a second; a live view
 * @param retries by slot, a broker that has never served the resource, and is tried again with this partition
 */
public record RecentFailures(
        long version,
        Map<ReplicaId, Stall> stalls,
        Map<Integer, Trust> trust,
        Map<Integer, LeadFailures> leads,
        Map<Integer, List<Integer>> triedTargets,
        Set<Integer> busy,
        Set<Integer> awaitingOwner,
        Map<Integer, Integer> retries) {
    /** Nothing has failed. */
    public static final RecentFailures NONE =
            new RecentFailures(0, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(), Set.of(), Map.of());

    /** What to do about a replica. */
    public enum Stall {
        /** It cannot advance at present. A move to it uses no budget, and no leadership returns to it. */
        WAIT,
        /** The target of a move has run out of time. Another broker takes its place, or the move is cancelled. */
        REDIRECT,
        /** The target of a move is not needed, because the replica that it replaces is ready again. */
        CANCEL,
        /** An existing replica has not recovered within its replacement delay. */
        REPLACE
    }

    /** How readily a broker gets work, the best first. */
    public enum Trust {
        /** Nothing has failed on it recently. */
        FULL,
        /** It is no longer avoided, but is the second choice for work that has failed elsewhere. */
        RECOVERED,
        /** As {@link #RECOVERED}, and balance gives it one partition at a time. */
        PROBATION,
        /** As {@link #PROBATION}, while balance waits for the outcome of that partition. */
        ON_TRIAL,
        /** Balance gives it nothing. Repairs, drains and failovers use it as a last resort. */
        AVOIDED
    }

    /**
     * The consecutive leaders that could not serve a partition.
     *
     * @param brokers each once, the most recent last
     * @param leaderEpoch of the last failure
     * @param isDue false while the backoff keeps the partition on its present leader
     * @param reason the last failure, one sentence
     */
    public record LeadFailures(long resourceId, List<Integer> brokers, long leaderEpoch, boolean isDue, String reason) {
        static final LeadFailures NONE = new LeadFailures(-1, List.of(), -1, true, "");
    }

    /** Only the avoided brokers. A forecast assumes that all else recovers. */
    public RecentFailures avoidedOnly() {
        Map<Integer, Trust> avoided = new HashMap<>(trust);
        avoided.values().removeIf(each -> each != Trust.AVOIDED);
        return new RecentFailures(version, Map.of(), avoided, Map.of(), Map.of(), Set.of(), Set.of(), Map.of());
    }

    public @Nullable Stall stall(PartitionState partition, int broker) {
        return stalls.isEmpty() ? null : stalls.get(new ReplicaId(partition.slot(), broker));
    }

    public Trust trust(int broker) {
        return trust.isEmpty() ? Trust.FULL : trust.getOrDefault(broker, Trust.FULL);
    }

    /** Any other move would copy data, or break an affinity or a pin, so it is left to balance. */
    public static boolean mayMoveForRetry(MetadataImage image, PartitionState state) {
        return !state.resource().isDurable()
                && state.resource().affinity().equals(Affinity.FREE)
                && !image.sets().isPinned(state.slot());
    }

    /** The broker that is tried again with the partition, or {@link PartitionState#NONE}. */
    public int retry(PartitionState partition) {
        return retries.isEmpty() ? PartitionState.NONE : retries.getOrDefault(partition.slot(), PartitionState.NONE);
    }

    public boolean avoids(int broker) {
        return trust(broker) == Trust.AVOIDED;
    }

    /** True if balance may give the broker a replica or a leadership now. */
    public boolean admitsOptionalWork(int broker) {
        return !avoids(broker) && trust(broker) != Trust.ON_TRIAL;
    }

    /** True if nothing that has failed speaks against handing the leadership to this broker. */
    public boolean trustsToLead(PartitionState partition, int broker) {
        return !avoids(broker)
                && stall(partition, broker) == null
                && !leadFailures(partition).brokers().contains(broker);
    }

    /** Has no brokers if no leader has failed. */
    public LeadFailures leadFailures(PartitionState partition) {
        LeadFailures failures = leads.isEmpty() ? null : leads.get(partition.slot());
        return failures == null || failures.resourceId() != partition.resource().id() ? LeadFailures.NONE : failures;
    }

    /** True if the broker that was last granted the partition could not serve it. */
    public boolean hasLastLeaderFailed(PartitionState partition) {
        return leadFailures(partition).leaderEpoch() == partition.leaderEpoch();
    }
}
