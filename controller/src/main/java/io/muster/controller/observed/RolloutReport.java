package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.RolloutEvidence;
import java.util.HashMap;
import java.util.Map;

/**
 * The rollout evidence of one process. Immutable.
 *
 * @param failures by resource id and partition number
 * @param runningOffset the offset that it had applied when it last reported without asking to stop; 0 if unknown
 */
record RolloutReport(RolloutEvidence evidence, Map<Long, Map<Integer, FailedPartition>> failures, long runningOffset) {
    static final RolloutReport NONE = new RolloutReport(RolloutEvidence.getDefaultInstance(), Map.of(), 0);

    RolloutReport with(Heartbeat heartbeat) {
        long offset = heartbeat.getWantsToStop() ? runningOffset : heartbeat.getAppliedOffset();
        if (!heartbeat.getStatus().hasRollout()) {
            return offset == runningOffset ? this : new RolloutReport(evidence, failures, offset);
        }
        return of(heartbeat.getStatus().getRollout(), offset);
    }

    static RolloutReport of(RolloutEvidence evidence, long runningOffset) {
        Map<Long, Map<Integer, FailedPartition>> index = new HashMap<>();
        for (FailedPartition failure : evidence.getFailuresList()) {
            index.computeIfAbsent(failure.getResourceId(), unused -> new HashMap<>())
                    .put(failure.getPartition(), failure);
        }
        return new RolloutReport(evidence, index, runningOffset);
    }

    boolean lists(FailedPartition failure) {
        return failures.getOrDefault(failure.getResourceId(), Map.of()).containsKey(failure.getPartition());
    }

    /** True if the same partition had failed in this process by {@code offset}, and the process is not suspected itself. */
    boolean excuses(FailedPartition failure, long offset) {
        Map<Integer, FailedPartition> own = failures.getOrDefault(failure.getResourceId(), Map.of());
        boolean isTruncated = own.size() >= RolloutGates.FAILURES_PER_RESOURCE_MAX;
        return own.values().stream()
                .filter(each -> isTruncated || each.getPartition() == failure.getPartition())
                .anyMatch(each -> !each.getSuspect() && each.getSinceOffset() <= offset);
    }
}
