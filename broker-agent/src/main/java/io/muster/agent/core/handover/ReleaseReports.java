package io.muster.agent.core.handover;

import io.muster.agent.core.replica.Grant;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.ReleaseProgress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Tells the controller when the guarded actions of a hand-over for balance have ended, which ends the turn of an offer as far as {@link ReleasePace}
 * allows. Each heartbeat repeats the reports until the ownership has ended, so a new controller needs nothing else. Not thread-safe.
 */
public final class ReleaseReports {
    private static final int REPORTED_MAX = 1_000;

    private final ActionWaits waits;
    private final Supplier<HandOverLimits> limits;
    private final ReleasePace pace = new ReleasePace();
    private final Map<LocalReplica, ReleaseProgress> progress = new LinkedHashMap<>();
    private boolean hasUnsent;

    ReleaseReports(ActionWaits waits, Supplier<HandOverLimits> limits) {
        this.waits = waits;
        this.limits = limits;
    }

    /** The replica has taken a step. */
    public void update(LocalReplica replica, long nowNs) {
        Grant grant = replica.grant();
        if (grant != null && replica.target().releases()) {
            updateProgress(replica, grant);
        }
        pace.update(replica, !progress.isEmpty() && progress.containsKey(replica), nowNs);
    }

    private void updateProgress(LocalReplica replica, Grant grant) {
        boolean hasWaited = waits.hasWaited(replica);
        if ((hasWaited || grant.isDrained())
                && grant.ownership().isInPlannedHandOver()
                && waits.beganAsBalancing(replica)
                && (progress.size() < REPORTED_MAX || progress.containsKey(replica))) {
            ReleaseProgress now = ReleaseProgress.newBuilder()
                    .setResourceId(replica.partition().resourceId())
                    .setPartition(replica.partition().number())
                    .setLeaderEpoch(replica.target().leaderEpoch())
                    .setAwaitedActions(hasWaited)
                    .setActionsEnded(grant.isDrained())
                    .build();
            hasUnsent |= !now.equals(progress.put(replica, now));
        }
    }

    /** The ownership of the replica has ended. */
    void forget(LocalReplica replica) {
        progress.remove(replica);
    }

    public boolean hasUnsent() {
        return hasUnsent || waits.hasQuestion();
    }

    public void fill(Heartbeat.Builder heartbeat, long nowNs) {
        hasUnsent = false;
        waits.heartbeatSent(nowNs);
        progress.keySet().removeIf(replica -> !waits.beganAsBalancing(replica));
        progress.forEach((replica, report) -> heartbeat.addReleaseProgress(report.toBuilder()
                .setEndsTurn(report.getActionsEnded()
                        && pace.hasRoom(report.getResourceId(), limits.get().release(replica.target())))));
    }
}
