package io.muster.agent.core;

import io.muster.agent.core.copies.CopyInventory;
import io.muster.agent.core.handover.Leaving;
import io.muster.agent.core.lease.LeaseKeeper;
import io.muster.agent.core.report.JobReports;
import io.muster.agent.core.report.LoadMeter;
import io.muster.agent.core.report.LongActions;
import io.muster.agent.core.session.ControllerLink;
import io.muster.agent.core.session.FeedIntake;
import io.muster.agent.core.session.LeaseRequests;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.EndpointList;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.StatusUpdate;
import java.util.Map;

/**
 * Assembles each heartbeat from the reports of the agent's parts. It keeps what the last one said about the broker as a whole, so that a change is
 * sent at once. The controller keeps reports only in memory, so each new session gets them all again. Not thread-safe.
 */
final class Heartbeats {
    private final ControllerLink controller;
    private final LeaseRequests leaseRequests;
    private final FeedIntake feed;
    private final OwnBroker own;
    private final Leaving leaving;
    private final LeaseKeeper leases;
    private final LocalReplicas replicas;
    private final ReplicaSteps steps;
    private final CopyInventory inventory;
    private final JobReports jobs;
    private final LongActions longActions;
    private final LoadMeter loads;
    private SelfReport reported = SelfReport.NOTHING;

    /** What a heartbeat says about this broker as a whole. */
    private record SelfReport(
            boolean wantsUnfenced,
            boolean wantsToStop,
            boolean pacesStop,
            String unhealthyReason,
            Map<String, String> endpoints) {
        static final SelfReport NOTHING = new SelfReport(false, false, false, "", Map.of());
    }

    Heartbeats(
            ControllerLink controller,
            LeaseRequests leaseRequests,
            FeedIntake feed,
            OwnBroker own,
            Leaving leaving,
            LeaseKeeper leases,
            LocalReplicas replicas,
            ReplicaSteps steps,
            CopyInventory inventory,
            JobReports jobs,
            LongActions longActions,
            LoadMeter loads) {
        this.controller = controller;
        this.leaseRequests = leaseRequests;
        this.feed = feed;
        this.own = own;
        this.leaving = leaving;
        this.leases = leases;
        this.replicas = replicas;
        this.steps = steps;
        this.inventory = inventory;
        this.jobs = jobs;
        this.longActions = longActions;
        this.loads = loads;
    }

    /** A new session knows none of the reports. */
    void repeatAll() {
        steps.reports().repeatAll();
        loads.repeatAll();
        jobs.repeatAll();
    }

    void send(long nowNs) {
        boolean isUrgent = isUrgent();
        reported = selfReport();
        Heartbeat.Builder heartbeat = Heartbeat.newBuilder()
                .setBrokerEpoch(controller.brokerEpoch())
                .setAppliedOffset(feed.image().nextOffset())
                .setWantsUnfenced(reported.wantsUnfenced())
                .setWantsToStop(reported.wantsToStop())
                .setUnhealthyReason(reported.unhealthyReason());
        Broker self = own.inImage();
        if (self != null && !self.endpoints().equals(reported.endpoints())) {
            heartbeat.setEndpoints(EndpointList.newBuilder().putAllEndpoints(reported.endpoints()));
        }
        StatusUpdate.Builder status = replicas.statusUpdate(reported.pacesStop(), nowNs);
        jobs.fill(status);
        leases.withoutLeaseMs(nowNs).ifPresent(status::setWithoutLeaseMs);
        steps.reports().fill(heartbeat.setStatus(status), nowNs);
        longActions.fill(heartbeat);
        heartbeat.setCopies(replicas.copyUpdate());
        if (loads.isDue(nowNs)) {
            loads.fill(heartbeat, nowNs);
        }
        controller.send(heartbeat, isUrgent, leaseRequests, nowNs);
    }

    /** True if something has changed that should not wait for the next regular heartbeat. */
    boolean isUrgent() {
        return steps.reports().hasUnsent() || inventory.hasUnsent() || !reported.equals(selfReport());
    }

    private SelfReport selfReport() {
        boolean caughtUp = own.inImage() != null;
        return new SelfReport(
                own.isApplicationReady()
                        && caughtUp
                        && !inventory.awaitsCorrection()
                        && !steps.reports().losses().awaitsRecord()
                        && !leaving.isAsked(),
                leaving.isAsked(),
                leaving.isPaced(),
                own.unhealthyReason(),
                controller.endpoints());
    }
}
