package io.muster.agent.core.handover;

import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures how many calls of {@code release} may be in progress at once. If they share a lock, each one waits for the others, and too many
 * would exceed the release timeout. Not thread-safe.
 *
 * <p>An owner reports that the actions of a revoked partition have ended only while all its releases would end in time. That report lets the
 * next hand-over overlap with {@code release}; without it, the next one waits for the acknowledgement.
 */
final class ReleasePace {
    private static final int RESOURCES_MAX = 1_000;

    /** @param endedBefore the calls that had ended when it began */
    private record Call(long beganNs, long endedBefore) {}

    private final Map<LocalReplica, Call> calls = new HashMap<>();
    /** By resource id, the longest that one call can have held a lock, judged by the last one and the calls that ended during it. */
    private final Map<Long, Long> costsNs = new HashMap<>();

    private long endedCalls;

    /** @param isMeasured whether a call that begins now counts */
    void update(LocalReplica replica, boolean isMeasured, long nowNs) {
        if (replica.phase() == ReplicaPhase.RELEASING) {
            if (isMeasured) {
                calls.putIfAbsent(replica, new Call(nowNs, endedCalls));
            }
            return;
        }
        Call ended = calls.isEmpty() ? null : calls.remove(replica);
        if (ended != null) {
            if (costsNs.size() == RESOURCES_MAX) {
                costsNs.clear();
            }
            long others = endedCalls++ - ended.endedBefore();
            costsNs.put(replica.partition().resourceId(), (nowNs - ended.beganNs()) / Math.max(1, others));
        }
    }

    /** True if one more call would end within {@code timeout}, even after all those in progress. False until a call of the resource has ended. */
    boolean hasRoom(long resourceId, Duration timeout) {
        Long costNs = costsNs.get(resourceId);
        return costNs != null && costNs * (calls.size() + 1) < timeout.toNanos();
    }
}
