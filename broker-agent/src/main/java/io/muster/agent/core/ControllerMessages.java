package io.muster.agent.core;

import io.muster.agent.core.base.LogBinding;
import io.muster.agent.core.handover.Leaving;
import io.muster.agent.core.handover.Ownerships;
import io.muster.agent.core.lease.LeaseKeeper;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.report.JobReports;
import io.muster.agent.core.session.ControllerLink;
import io.muster.agent.core.session.FeedIntake;
import io.muster.agent.core.session.LeaseRequests;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.SessionDown;
import java.time.Duration;
import java.util.Optional;

/** Passes each message of the current session to the parts of the agent that it concerns. Not thread-safe. */
final class ControllerMessages {
    private static final SafeLogger LOG = SafeLogger.of(ControllerMessages.class);

    private final int me;
    private final ControllerLink controller;
    private final FeedIntake feed;
    private final OwnBroker own;
    private final Leaving leaving;
    private final LogBinding logBinding;
    private final LeaseKeeper leases;
    private final LeaseRequests leaseRequests;
    private final LocalReplicas replicas;
    private final ReplicaSteps steps;
    private final Ownerships ownerships;
    private final JobReports jobs;
    private final Heartbeats heartbeats;
    private final AgentListener listener;

    ControllerMessages(
            int me,
            ControllerLink controller,
            FeedIntake feed,
            OwnBroker own,
            Leaving leaving,
            LogBinding logBinding,
            LeaseKeeper leases,
            LeaseRequests leaseRequests,
            LocalReplicas replicas,
            ReplicaSteps steps,
            Ownerships ownerships,
            JobReports jobs,
            Heartbeats heartbeats,
            AgentListener listener) {
        this.me = me;
        this.controller = controller;
        this.feed = feed;
        this.own = own;
        this.leaving = leaving;
        this.logBinding = logBinding;
        this.leases = leases;
        this.leaseRequests = leaseRequests;
        this.replicas = replicas;
        this.steps = steps;
        this.ownerships = ownerships;
        this.jobs = jobs;
        this.heartbeats = heartbeats;
        this.listener = listener;
    }

    /** Returns the reason if the agent must give up. */
    Optional<MusterException> take(SessionDown message, long nowNs) {
        switch (message.getMessageCase()) {
            case REGISTERED -> {
                return registered(message.getRegistered(), nowNs);
            }
            case RENEWAL -> renewed(message.getRenewal(), nowNs);
            case REFUSED -> {
                return controller.refused(message.getRefused(), nowNs);
            }
            case HAND_OVER_REQUESTS ->
                steps.reports().consent().replace(message.getHandOverRequests().getRequestsList(), nowNs);
            case CHECKPOINT_RESULTS ->
                steps.convergeAll(ownerships.checkpoints().received(message.getCheckpointResults()), nowNs);
            case ENTRY_REFUSAL -> steps.reports().entries().refused(message.getEntryRefusal());
            case MESSAGE_NOT_SET -> LOG.warn("Broker {}: ignored a message of unknown type from the controller", me);
        }
        return Optional.empty();
    }

    private Optional<MusterException> registered(Registered answer, long nowNs) {
        if (!controller.isRegistering()) {
            return Optional.empty();
        }
        try {
            logBinding.join(answer.getLogId());
        } catch (MusterException e) {
            controller.leave();
            return Optional.of(e);
        }
        if (own.registered(answer)) {
            leaseRequests.stop();
            leases.end();
            leaseRequests.start(answer.getBrokerEpoch(), answer.getLogId(), nowNs);
        }
        controller.registered(answer, nowNs);
        feed.registered(answer);
        steps.registered(answer);
        waitForReleases(answer.getReleaseTimeoutMs());
        heartbeats.repeatAll();
        return Optional.empty();
    }

    private void renewed(LeaseRenewal renewal, long nowNs) {
        if (!controller.obeys(renewal.getCommittedOffset(), listener::quorumRecovered, nowNs)) {
            return;
        }
        if (renewal.hasControllerFailures()) {
            steps.reports().vitals().carry(renewal.getControllerFailures());
        }
        if (!controller.confirmed(renewal, nowNs)) {
            return;
        }
        waitForReleases(renewal.getReleaseTimeoutMs());
        leases.sessionTimeout(renewal.getSessionTimeoutMs());
        ownerships.checkpoints().confirmed();
        steps.renewed(renewal, feed.image().nextOffset(), nowNs);
        if (renewal.getCommittedOffset() < feed.committedOffset()) {
            replicas.logWentBack();
        }
        feed.committed(renewal.getCommittedOffset(), nowNs);
        steps.reports().vitals().failures().renewed(renewal, feed.image(), nowNs);
        steps.reports().vitals().rollout().renewed(renewal.getRollout(), nowNs);
        jobs.ordered(renewal.getJobOrdersList());
        replicas.lossesRecorded(renewal.getLossesRecorded(), nowNs);
        if (renewal.getMayStop() && leaving.isAsked()) {
            leaving.leave();
        }
    }

    private void waitForReleases(long releaseTimeoutMs) {
        if (releaseTimeoutMs > 0) {
            ownerships.releaseTime(Duration.ofMillis(releaseTimeoutMs));
        }
    }
}
