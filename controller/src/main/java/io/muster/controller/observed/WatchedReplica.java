package io.muster.controller.observed;

import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.PrepareProgress;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.Optional;

/** The progress of one replica that is not ready, over successive observations. Not thread-safe. */
final class WatchedReplica {
    private static final long NEVER = Long.MIN_VALUE;
    /** A broker repeats the report of a failing {@code prepare} every second. */
    private static final long REPORT_EXPIRY_NS = 5_000_000_000L;

    final long resourceId;
    /** It is the target of a move. */
    final boolean isTarget;

    /** It has been compared with the other repairs. */
    boolean isCompared;
    /** Its {@code prepare} has missed its timeout, and that has been logged. */
    boolean hasTimedOut;
    /** It has run out of time, and that has been counted. */
    boolean isOverdue;
    /** At the last observation its broker was up, and it had a leader to copy from if it needs one. */
    boolean canAdvance = true;

    private long replacesSinceNs = NEVER;
    private long advancedNs;
    private final long startNs;
    private long observedNs;
    private long failingSinceNs = NEVER;
    private long reportedNs = NEVER;
    private long prepared = -1;
    private long measuredSinceNs = NEVER;
    private boolean reportsProgress;
    private boolean isInCall;
    private boolean hasAdvanced;
    private boolean keepsLagging;
    private long leaderEpoch;
    /** At the last observation it was stalled, and writes were waiting for it. */
    private boolean stalledWrites;

    private int leadersWithoutProgress;

    WatchedReplica(PartitionState partition, int broker, long nowNs) {
        this.resourceId = partition.resource().id();
        this.isTarget = partition.isAdding(broker);
        this.startNs = nowNs;
        this.advancedNs = nowNs;
        this.observedNs = nowNs;
    }

    /** Once a source of its move has been lost, the move counts as a replacement. */
    void noteSource(boolean isLost, long nowNs) {
        replacesSinceNs = isLost && !isReplacement() ? nowNs : replacesSinceNs;
    }

    boolean isReplacement() {
        return replacesSinceNs != NEVER;
    }

    long replacesSinceNs() {
        return replacesSinceNs;
    }

    /** Its broker reports that {@code prepare} has failed several times in a row, or that an earlier call hangs. */
    void reportFailing(long nowNs) {
        reportedNs = nowNs;
    }

    boolean isReportedFailing(long nowNs) {
        return reportedNs != NEVER && nowNs - reportedNs < REPORT_EXPIRY_NS;
    }

    /** Restarts its timers, because it cannot be expected to advance at present. */
    void excuse(long nowNs) {
        advancedNs = nowNs;
        failingSinceNs = NEVER;
        isOverdue = false;
        hasTimedOut = false;
    }

    /** Returns true if it has advanced since the last observation. */
    boolean observe(Observation observation, PartitionState partition, int id, long nowNs) {
        countLeaders(partition, nowNs);
        ObservedBroker broker = observation.broker(id);
        Optional<PrepareProgress> prepare = broker.progress().prepare(partition, id);
        Optional<FollowerLag> lag =
                observation.broker(partition.leader()).progress().lag(partition, id);
        boolean isFailing = isReportedFailing(nowNs) || broker.state(partition) == State.FAILING;
        long done = prepare.map(PrepareProgress::getDone).orElse(prepared);
        // A retry that copies the same first part again is no progress. A target's first retries are exempt.
        boolean repeats = isTarget ? isReportedFailing(nowNs) : isFailing;
        boolean prepares = done > 0 && (repeats ? done > prepared : done != prepared);
        prepared = prepares ? done : prepared;
        keepsLagging = lag.map(FollowerLag::getKeepsLagging).orElse(keepsLagging);
        // The leader's timer also starts at zero, so its first seconds prove nothing.
        long watchedSeconds = (nowNs - startNs) / 1_000_000_000L;
        boolean fetches = !isFailing
                && !keepsLagging
                && lag.filter(each -> each.getStalledSeconds() <= 2 && watchedSeconds > 5)
                        .isPresent();
        reportsProgress = prepare.isPresent() && !isFailing;
        isInCall = !isFailing && broker.conditions().of(resourceId).state(partition.partition()) != null;
        boolean isMeasured = isFailing || reportsProgress || (lag.isPresent() && !isInCall);
        if (isMeasured != isMeasured()) {
            measuredSinceNs = isMeasured ? nowNs : NEVER;
        }
        observedNs = nowNs;
        if (prepares || fetches) {
            hasAdvanced = true;
            stalledWrites = false;
            excuse(nowNs);
            return true;
        }
        if (!isFailing) {
            failingSinceNs = NEVER;
        } else if (failingSinceNs == NEVER) {
            failingSinceNs = nowNs;
        }
        return false;
    }

    private void countLeaders(PartitionState partition, long nowNs) {
        if (partition.leaderEpoch() != leaderEpoch) {
            leaderEpoch = partition.leaderEpoch();
            leadersWithoutProgress = stalledWrites ? leadersWithoutProgress + 1 : 0;
        }
        stalledWrites = partition.isBelowMinReady() && idleForNs(nowNs) >= CopyDeadlines.STALLED_NS;
    }

    /** Leaders below the minimum take turns, and each change restarts the timers. True if it is still stalled after so many changes. */
    boolean isStalledAfter(long leaderChanges) {
        return stalledWrites && leadersWithoutProgress >= leaderChanges;
    }

    /** True if progress would be visible: {@code prepare} reports it, throws, or has returned and the leader tracks the position. */
    boolean isMeasured() {
        return measuredSinceNs != NEVER;
    }

    /** The time for which progress would have been visible. A silent or queued {@code prepare} before it is no stall. */
    long measuredForNs(long nowNs) {
        return isMeasured() ? nowNs - measuredSinceNs : 0;
    }

    boolean reportsProgress() {
        return reportsProgress;
    }

    /** True while a call for it runs or waits, and none has failed. */
    boolean isInCall() {
        return isInCall;
    }

    /** True if it may be waiting for other copies on its broker. */
    boolean mayBeQueued() {
        return !hasAdvanced && !keepsLagging && !isFailing();
    }

    boolean isFailing() {
        return failingSinceNs != NEVER;
    }

    boolean keepsLagging() {
        return keepsLagging;
    }

    long failingForNs(long nowNs) {
        return isFailing() ? nowNs - failingSinceNs : 0;
    }

    long idleForNs(long nowNs) {
        return nowNs - advancedNs;
    }

    /** The time since it was last seen trying to become ready on a running broker. */
    long unobservedForNs(long nowNs) {
        return nowNs - observedNs;
    }
}
