package io.muster.agent.core;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.handover.Leaving;
import io.muster.agent.core.handover.Ownerships;
import io.muster.agent.core.lease.LeaseKeeper;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.session.ControllerLink;
import io.muster.agent.core.session.SlowAnswers;
import io.muster.logging.SafeLogger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * What follows from a change of the lease: ownerships are suspended, released or resumed, and the application, the log and the controller are told.
 * {@link LeaseKeeper} decides when the lease changes. A failover of the controller does not affect it, and a restarted process begins without one.
 * Not thread-safe, except for {@link #renew}.
 */
final class LeaseEffects implements LeaseKeeper.Events {
    private static final SafeLogger LOG = SafeLogger.of(LeaseEffects.class);

    private final AgentSettings settings;
    private final LeaseKeeper leases;
    private final ControllerLink controller;
    private final Ownerships ownerships;
    private final ReplicaSteps steps;
    private final Leaving leaving;
    private final AgentListener listener;
    private final SlowAnswers slowAnswers = new SlowAnswers();

    /** Reported by the core's thread, because the application's meters and logger may block an I/O thread. */
    private final Queue<Answered> unreported = new ConcurrentLinkedQueue<>();

    /** The last lease that was lost covered partitions. */
    private boolean hasLapsed;

    /** The application was told of a suspension, and not yet of its end. */
    private boolean toldOfSuspension;

    /** The answer to a lease request. */
    private record Answered(long tookNs, long grantedNs) {}

    LeaseEffects(
            AgentSettings settings,
            LeaseKeeper leases,
            ControllerLink controller,
            Ownerships ownerships,
            ReplicaSteps steps,
            Leaving leaving,
            AgentListener listener) {
        this.settings = settings;
        this.leases = leases;
        this.controller = controller;
        this.ownerships = ownerships;
        this.steps = steps;
        this.leaving = leaving;
        this.listener = listener;
    }

    /** Any thread may call this. */
    void renew(long sentAtNs, long grantedNs, long offset, long nowNs) {
        leases.renew(sentAtNs, grantedNs, offset, nowNs);
        unreported.add(new Answered(nowNs - sentAtNs, grantedNs));
    }

    void reportRenewals(long nowNs) {
        for (Answered answer = unreported.poll(); answer != null; answer = unreported.poll()) {
            listener.leaseRenewed(answer.tookNs(), answer.grantedNs() - answer.tookNs());
            slowAnswers
                    .check(answer.tookNs(), controller.heartbeatIntervalNs(), answer.grantedNs(), nowNs)
                    .ifPresent(warning -> LOG.warn("Broker {}: {}", settings.nodeId(), warning));
        }
    }

    @Override
    public void lost(long nowNs) {
        hasLapsed = ownerships.leasedCount() > 0;
        if (hasLapsed) {
            steps.reports().vitals().lapsed(nowNs);
        }
    }

    @Override
    public void suspended() {
        int suspended = ownerships.leasedCount();
        if (suspended > 0) {
            warn("suspending " + suspended + " partitions for at most " + settings.leaseGraceMs() + " ms");
        }
        if (!leaving.isLeaving()) {
            toldOfSuspension = true;
            listener.leaseSuspended();
        }
    }

    @Override
    public void expired(long nowNs) {
        int lapsed = steps.lapse(nowNs);
        if (lapsed > 0) {
            warn("releasing " + lapsed + " partitions");
            steps.reports().vitals().lapseExpired(nowNs);
            listener.leaseLapsed(lapsed);
        }
    }

    @Override
    public void sessionEnds() {
        ownerships.interruptRuns(ownership -> !ownership.outlivesLease(), "the lease has expired");
    }

    @Override
    public void resumed(boolean sameTenure, long nowNs) {
        long gapMs = leases.takeGapNs() / 1_000_000;
        if (hasLapsed && gapMs > 0) {
            LOG.warn("{}", steps.reports().vitals().gapEnded(gapMs, nowNs).describe("Broker " + settings.nodeId()));
        }
        hasLapsed = false;
        if (sameTenure) {
            steps.leaseResumed(nowNs);
        }
        if (toldOfSuspension) {
            toldOfSuspension = false;
            listener.leaseResumed();
        }
    }

    private void warn(String consequence) {
        LOG.warn(
                "Broker {} epoch {}: the lease has expired; {}. No renewal arrived in time: this process was paused, it cannot reach"
                        + " a majority of the voters, or its lease was withdrawn",
                settings.nodeId(),
                controller.brokerEpoch(),
                consequence);
    }
}
