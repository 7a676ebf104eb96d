package io.muster.controller.liveness;

import io.muster.controller.decide.FencingHold;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;

/**
 * Chooses which of the failed brokers are fenced now. Without a {@link FencingHold}, all are. During one:
 *
 * <ul>
 *   <li>While no broker responds, none is fenced: nobody could take over, and the controller may be the isolated party. Once the first
 *       responds, the others have a session timeout to reconnect.
 *   <li>Unhealthy and lagging brokers still have their leases. They are fenced once a healthy broker has lasted for a session timeout,
 *       because the failure of a shared dependency reaches brokers one after another.
 *   <li>Each heartbeat interval moves a limited number of leaderships, but at least those of one broker.
 * </ul>
 *
 * <p>It only ever postpones a fence, so it cannot cause two owners. Lives for one term; used by the decision loop.
 */
final class FencingPace {
    private long silentWaitUntilNs;
    private long unhealthyWaitUntilNs;
    private long nextStepNs;
    private long leadershipsLeft;
    private FencingHold hold = FencingHold.NONE;

    FencingPace(long nowNs) {
        silentWaitUntilNs = nowNs;
        unhealthyWaitUntilNs = nowNs;
        nextStepNs = nowNs;
    }

    /** Call this at every scan, before {@link #admit}. */
    void update(FencingHold current, MetadataImage image, LivenessSettings settings, long nowNs) {
        if (!hold.isActive() || !current.hasSurvivor()) {
            unhealthyWaitUntilNs = nowNs + settings.sessionTimeoutNs();
        }
        hold = current;
        if (!hold.hasSurvivor() && !hold.silent().isEmpty() && hold.silent().containsAll(hold.failing())) {
            silentWaitUntilNs = nowNs + settings.sessionTimeoutNs();
        }
        if (hold.isActive() && nowNs - nextStepNs >= 0) {
            nextStepNs = nowNs + settings.heartbeatIntervalNs();
            leadershipsLeft = FencingHold.takeOversAtOnce(ledBySurvivors(image));
        }
    }

    /** True if a failed broker with so many leaderships may be fenced now; they then count against the limit. */
    boolean admit(boolean isSilent, int leaderships, long nowNs) {
        if (isSilent && nowNs - silentWaitUntilNs < 0) {
            return false;
        }
        if (!hold.isActive()) {
            return true;
        }
        if (leadershipsLeft <= 0 || (!isSilent && nowNs - unhealthyWaitUntilNs < 0)) {
            return false;
        }
        leadershipsLeft -= leaderships;
        return true;
    }

    /** True while fences may be postponed, so that scans must be frequent. */
    boolean isLimiting(long nowNs) {
        return hold.isActive() || nowNs - silentWaitUntilNs < 0;
    }

    private long ledBySurvivors(MetadataImage image) {
        long led = 0;
        for (Broker broker : image.brokers()) {
            if (broker.isUnfenced() && !hold.failing().contains(broker.id())) {
                led += image.work(broker.id()).leaders();
            }
        }
        return led;
    }
}
