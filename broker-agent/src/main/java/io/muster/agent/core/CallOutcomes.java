package io.muster.agent.core;

import io.muster.agent.RetryLater;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.call.DeclaredFailures;
import io.muster.agent.core.call.Retries;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.FailedCall;
import io.muster.agent.core.replica.Grant;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaValidity;
import io.muster.agent.core.report.Reports;
import io.muster.agent.core.rollout.FailedPartitions.Kind;
import io.muster.logging.SafeLogger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Applies the retry policy to the results of calls, and to the failures that the application declares. Not thread-safe. */
final class CallOutcomes {
    private static final SafeLogger LOG = SafeLogger.of(CallOutcomes.class);

    private final int me;
    private final Retries retries;
    private final Reports reports;
    private final AgentListener listener;

    CallOutcomes(int me, Retries retries, Reports reports, AgentListener listener) {
        this.me = me;
        this.retries = retries;
        this.reports = reports;
        this.listener = listener;
    }

    /** @param failure null if the call has succeeded or was cancelled */
    void returned(LocalReplica replica, Callback call, @Nullable Throwable failure, long nowNs) {
        long failuresBefore = replica.attempts().failures();
        boolean isRetried = switch (call.kind()) {
            case PREPARE, LEAD -> true;
            case REPLICAS_CHANGED ->
                !replica.target().leads()
                        && (failure != null || !replica.attempts().isBackingOff(nowNs));
            case BEFORE_RELEASE, RELEASE, DROP, PROPERTIES_CHANGED -> false;
        };
        if (isRetried && !replica.hasFailed()) {
            repeatIfFailed(replica, call.kind(), failure, nowNs);
        } else if (failure != null
                && (call.kind() == CallbackKind.DROP || call.kind() == CallbackKind.PROPERTIES_CHANGED)) {
            repeatQuietly(replica, call.kind(), failure, nowNs);
        } else {
            ignore(replica, call.kind(), failure);
        }
        if (call.kind() == CallbackKind.LEAD && failure != null) {
            // A lead also throws because its ownership has ended.
            Grant grant = Objects.requireNonNull(replica.grant());
            grant.leadFailed(replica.attempts().failures() > failuresBefore
                    && grant.ownership().isValid());
            reportIfGivenUp(replica, nowNs);
        }
    }

    /** Repeating a declaration before the next {@code prepare} has no effect. */
    void declared(LocalReplica replica, DeclaredFailures.Failure failure, long nowNs) {
        boolean isLost = failure.dataLost() && replica.copy() != null;
        if (!replica.invalidate(isLost ? ReplicaValidity.LOST : ReplicaValidity.FAILED)) {
            return;
        }
        retries.replicaFailed(replica, failure.reason(), nowNs);
        reports.vitals()
                .rollout()
                .failed(replica, replica.target().leads() ? Kind.WORK : Kind.REPLICA, failure.reason(), nowNs);
        if (isLost) {
            reports.losses().add(replica, ApplicationText.line(failure.reason()));
        }
        if (replica.target().leads()) {
            reports.vitals().gaveUp(replica.partition(), failure.reason(), nowNs);
        }
        LOG.warn(
                "Broker {}: the replica of {} has {}: {}",
                me,
                replica.partition(),
                isLost ? "lost its data" : "failed",
                failure.reason());
    }

    private void repeatIfFailed(LocalReplica replica, CallbackKind kind, @Nullable Throwable failure, long nowNs) {
        if (failure == null) {
            retries.succeeded(replica);
            return;
        }
        if (failure instanceof RetryLater request && waits(replica, kind, request, nowNs)) {
            return;
        }
        retries.failed(replica, failure, nowNs);
        OwnershipHandle ownership = replica.ownership();
        boolean isLead = kind == CallbackKind.LEAD;
        if (!isLead || (ownership != null && ownership.isValid())) { // otherwise the lead was cancelled
            reports.vitals().rollout().failed(replica, isLead ? Kind.LEAD : Kind.REPLICA, failure.toString(), nowNs);
        }
        listener.callbackFailed(replica.partition(), kind, failure);
        LOG.warn(
                "Broker {}: {} of {} failed (attempt {}); next attempt in {} s: {}",
                me,
                kind,
                replica.partition(),
                replica.attempts().failures(),
                (replica.attempts().retryAtNs() - nowNs) / 1_000_000_000L,
                failure.toString(),
                failure);
    }

    /** Returns false if the application has been asking for time for too long. */
    private boolean waits(LocalReplica replica, CallbackKind kind, RetryLater request, long nowNs) {
        boolean waitedBefore = retries.isWaiting(replica);
        if (!retries.waits(replica, request, nowNs)) {
            return false;
        }
        if (!waitedBefore) {
            LOG.info(
                    "Broker {}: {} of {} threw RetryLater; next attempt in {} ms, not counted as a failure: {}",
                    me,
                    kind,
                    replica.partition(),
                    request.pause().toMillis(),
                    request.getMessage());
        }
        return true;
    }

    /** An ownership that the application gave up counts like several failures in a row, so that another broker is tried at once. */
    void reportIfGivenUp(LocalReplica replica, long nowNs) {
        OwnershipHandle ownership = replica.ownership();
        if (ownership == null || ownership.epoch() != replica.leadEpoch() || replica.hasFailed()) {
            return;
        }
        String reason = ownership.givenUpFor();
        if (reason != null) {
            retries.gaveUp(replica, reason, nowNs);
            reports.vitals().rollout().failed(replica, Kind.WORK, "giveUp: " + reason, nowNs);
            reports.vitals().gaveUp(replica.partition(), reason, nowNs);
            LOG.warn("Broker {}: the application has given up {}: {}", me, replica.partition(), reason);
        }
    }

    private void repeatQuietly(LocalReplica replica, CallbackKind kind, Throwable failure, long nowNs) {
        FailedCall failed = retries.repeat(replica, kind, nowNs);
        listener.callbackFailed(replica.partition(), kind, failure);
        LOG.log(
                Integer.bitCount(failed.failures()) == 1 ? Level.WARN : Level.DEBUG,
                "Broker {}: {} of {} failed (attempt {}); next attempt in {} s",
                me,
                kind,
                replica.partition(),
                failed.failures(),
                (failed.retryAtNs() - nowNs) / 1_000_000_000L,
                failure);
    }

    private void ignore(LocalReplica replica, CallbackKind kind, @Nullable Throwable failure) {
        if (failure != null) {
            listener.callbackFailed(replica.partition(), kind, failure);
            LOG.warn(
                    "Broker {}: {} of {} failed; it is not retried and counts as done",
                    me,
                    kind,
                    replica.partition(),
                    failure);
        }
    }
}
