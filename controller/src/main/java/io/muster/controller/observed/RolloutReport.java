package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.RolloutEvidence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rollout evidence of one process. Immutable.
 *
 * @param failures by resource id and partition number
 * @param pending likewise
 * @param runningOffset the offset that it had applied when it last reported without asking to stop; 0 if unknown
 */
record RolloutReport(
        RolloutEvidence evidence,
        Map<Long, Map<Integer, FailedPartition>> failures,
        Map<Long, Map<Integer, FailedPartition>> pending,
        long runningOffset) {
    static final RolloutReport NONE = of(RolloutEvidence.getDefaultInstance(), 0);

    RolloutReport with(Heartbeat heartbeat) {
        long offset = heartbeat.getWantsToStop() ? runningOffset : heartbeat.getAppliedOffset();
        if (!heartbeat.getStatus().hasRollout()) {
            return offset == runningOffset ? this : new RolloutReport(evidence, failures, pending, offset);
        }
        return of(heartbeat.getStatus().getRollout(), offset);
    }

    static RolloutReport of(RolloutEvidence evidence, long runningOffset) {
        return new RolloutReport(
                evidence, index(evidence.getFailuresList()), index(evidence.getPendingList()), runningOffset);
    }

    private static Map<Long, Map<Integer, FailedPartition>> index(List<FailedPartition> partitions) {
        Map<Long, Map<Integer, FailedPartition>> index = new HashMap<>();
        for (FailedPartition failure : partitions) {
            index.computeIfAbsent(failure.getResourceId(), unused -> new HashMap<>())
                    .put(failure.getPartition(), failure);
        }
        return index;
    }

    boolean lists(FailedPartition failure) {
        return failures.getOrDefault(failure.getResourceId(), Map.of()).containsKey(failure.getPartition());
    }

    /** True if the same partition had failed or was pending in this process by {@code offset}, and the process is not suspected itself. */
    boolean excuses(FailedPartition failure, long offset) {
        return excuses(failures, failure, offset) || excuses(pending, failure, offset);
    }

    private static boolean excuses(
            Map<Long, Map<Integer, FailedPartition>> index, FailedPartition failure, long offset) {
        Map<Integer, FailedPartition> own = index.getOrDefault(failure.getResourceId(), Map.of());
        boolean isTruncated = own.size() >= RolloutGates.FAILURES_PER_RESOURCE_MAX;
        return own.values().stream()
                .filter(each -> isTruncated || each.getPartition() == failure.getPartition())
                .anyMatch(each -> !each.getSuspect() && each.getSinceOffset() <= offset);
    }
}
