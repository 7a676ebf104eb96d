package io.muster.agent.core.rollout;

import io.muster.agent.core.replica.LocalReplica;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.NeverServed.Stage;
import io.muster.task.ExponentialBackoff;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How one resource has fared in this process: it failed here, another broker served it, and it failed here again. That sequence is the sign of a
 * broken version. Readiness and the {@link RolloutGate} read it by different rules (docs/deploys.md). Readiness counts only a resource that this
 * process has never served, and retries as soon as another broker serves it. The gate counts a resource until it has worked here for a window, and
 * retries once it has worked elsewhere for as long. Each failed retry interrupts a healthy partition, so both follow one backoff.
 *
 * <p>The process keeps the record, because healing moves its partitions and controllers change. A restart forgets it. Not thread-safe.
 */
final class FailureRecord {
    private static final ExponentialBackoff BACKOFF_NS = new ExponentialBackoff(60_000_000_000L, 32 * 60_000_000_000L);
    private static final int PARTITIONS_MAX = 3;

    /** The attempts in this process after another broker has served the resource. */
    private static final class Retry {
        /** A leadership from this epoch on is a retry. */
        private final long fromEpoch;

        private boolean hasFailed;

        Retry(long fromEpoch) {
            this.fromEpoch = fromEpoch;
        }
    }

    private final long resourceId;
    private final String resource;

    /** The epochs of the last failed leaderships by partition number, the oldest first. Empty once a {@code lead} has returned. */
    private final Map<Integer, Long> failedEpochs = new LinkedHashMap<>();

    private String reason = "";
    private boolean isTimeout;

    private @Nullable Retry forReadiness;
    private @Nullable Retry forGate;

    private long retryAtNs = Long.MIN_VALUE;
    private int failedRetries;

    FailureRecord(long resourceId, String resource) {
        this.resourceId = resourceId;
        this.resource = resource;
    }

    // ---- readiness

    /** A leadership has failed, and no {@code lead} of the resource has returned yet. */
    void leadFailed(LocalReplica replica, String reason, boolean isTimeout, long nowNs) {
        failedEpochs.remove(replica.partition().number());
        failedEpochs.put(replica.partition().number(), replica.leadEpoch());
        if (failedEpochs.size() > PARTITIONS_MAX) {
            failedEpochs.remove(failedEpochs.keySet().iterator().next());
        }
        this.reason = reason;
        this.isTimeout = isTimeout;
        if (forReadiness != null && replica.leadEpoch() >= forReadiness.fromEpoch) {
            forReadiness.hasFailed = true;
            retryFailed(nowNs);
        }
    }

    /** The {@code prepare} of a move has failed, so a retry that needs the move cannot start. */
    void moveFailed(long nowNs) {
        if (forReadiness != null) {
            restartBackoff(nowNs);
        }
    }

    void servedElsewhere(long offset, long nowNs) {
        if (isNeverServed() && forReadiness == null) {
            forReadiness = beginRetries(offset, isTimeout, nowNs);
        }
    }

    /** The resource no longer counts for readiness. */
    void forgetFailedLeads() {
        failedEpochs.clear();
        forReadiness = null;
    }

    boolean isNeverServed() {
        return !failedEpochs.isEmpty();
    }

    /** For a resource that was {@linkplain #isNeverServed never served}. */
    Stage stage() {
        if (forReadiness == null) {
            return Stage.FAILED;
        }
        return forReadiness.hasFailed ? Stage.FAILED_AGAIN : Stage.SERVED_ELSEWHERE;
    }

    NeverServed.Builder neverServed() {
        return NeverServed.newBuilder()
                .setResourceId(resourceId)
                .setResource(resource)
                .putAllFailedEpochs(failedEpochs)
                .setReason(reason)
                .setStage(stage());
    }

    boolean readinessWantsRetry(long nowNs) {
        return forReadiness != null && nowNs >= retryAtNs;
    }

    // ---- the gate

    /** A partition that has failed here has worked on another broker for the gate's window. */
    void workedElsewhere(long offset, boolean hasTimedOut, long nowNs) {
        if (forGate == null) {
            forGate = forReadiness == null ? beginRetries(offset, hasTimedOut, nowNs) : new Retry(offset);
        }
    }

    /** A replica on trial has failed, although the partition does not fail everywhere. */
    void trialFailed(LocalReplica replica, FailedPartitions.Kind kind, long nowNs) {
        if (forGate == null) {
            return;
        }
        // The prepare of a standby may need a database that its running leader does not, so it settles nothing.
        boolean isRetry = kind != FailedPartitions.Kind.REPLICA && replica.leadEpoch() >= forGate.fromEpoch;
        forGate.hasFailed |= isRetry;
        if (forReadiness != null) {
            return; // the backoff follows leadFailed until a lead has returned
        }
        if (isRetry) {
            retryFailed(nowNs);
        } else {
            restartBackoff(nowNs);
        }
    }

    void endTrial() {
        forGate = null;
    }

    /** A retry for readiness counts only while no {@code lead} has returned. Otherwise it may have met an outage that has ended since. */
    boolean hasFailedTrialAgain() {
        return forGate != null && (forGate.hasFailed || stage() == Stage.FAILED_AGAIN);
    }

    boolean gateWantsRetry(long nowNs) {
        return forGate != null && nowNs >= retryAtNs;
    }

    // ---- the backoff

    /** The first retry is due at once, unless a call has hung: it would do so for a whole timeout again. */
    private Retry beginRetries(long offset, boolean hasTimedOut, long nowNs) {
        retryAtNs = Math.max(retryAtNs, hasTimedOut ? nowNs + BACKOFF_NS.delay(1) : nowNs);
        return new Retry(offset);
    }

    /** Further failures before the next retry is due belong to the same one. */
    private void retryFailed(long nowNs) {
        if (failedRetries == 0 || nowNs >= retryAtNs) {
            failedRetries++;
        }
        restartBackoff(nowNs);
    }

    private void restartBackoff(long nowNs) {
        retryAtNs = nowNs + BACKOFF_NS.delay(Math.max(1, failedRetries));
    }
}
