package io.muster.controller.session;

import io.muster.controller.decide.balance.ContinueHandOvers;
import io.muster.controller.observed.BrokerReport;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.observed.OwnerRequests;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.ControllerFailures;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.ReplicaPosition;
import io.muster.rpc.v1.SessionDown;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Passes on what a registered broker reports in one session: its status to {@link ObservedStatus}, its progress to the {@link ReportQueue},
 * and its checkpoints to the {@link CheckpointQueue}. It keeps the last status, because a heartbeat carries only the parts that changed.
 * All of it ends with the session; after a failover the broker reports it again.
 *
 * <p>The session's messages call it one at a time. Any thread may call {@link #answer}, {@link #isSettled} and {@link #close}.
 */
final class SessionReports {
    private final SessionContext context;
    private final int broker;
    private final long epoch;
    private final SessionCopies copies;
    private final ReportQueue queue;
    private final CheckpointQueue.Sender checkpoints;
    /** Null before the first heartbeat. */
    private volatile @Nullable BrokerReport status;

    /** The answer to the last report of resources that the broker has never served. */
    private volatile LeaseRenewal verdicts = LeaseRenewal.getDefaultInstance();
    /** The last {@link ControllerFailures} that were sent. */
    private volatile @Nullable ControllerFailures sentFailures;

    SessionReports(SessionContext context, int broker, long epoch, SessionCopies copies, SessionReplies replies) {
        this.context = context;
        this.broker = broker;
        this.epoch = epoch;
        this.copies = copies;
        this.queue = new ReportQueue(
                broker,
                epoch,
                () -> context.settings().parking(),
                context.submitter(),
                context.reportBudget(),
                refusal -> replies.send(
                        SessionDown.newBuilder().setEntryRefusal(refusal).build()));
        this.checkpoints = context.checkpoints()
                .open(
                        broker,
                        epoch,
                        results -> replies.send(SessionDown.newBuilder()
                                .setCheckpointResults(results)
                                .build()));
    }

    /** Returns a refusal if the broker reports more than the controller accepts. */
    Optional<SessionRefusal> add(Heartbeat heartbeat, long nowNs) {
        context.observed()
                .recentFailures()
                .report(
                        broker,
                        heartbeat.getFailedLeadsList(),
                        heartbeat.getBecameUnreadyList(),
                        heartbeat.getSucceededLate());
        BrokerReport report = Objects.requireNonNullElseGet(status, () -> BrokerReport.empty(epoch, nowNs))
                .with(heartbeat, nowNs);
        if (!report.fits(context.image())) {
            return Optional.of(new SessionRefusal(
                    RefusalCode.OVERLOADED, "Broker " + broker + " reports far more replicas than the cluster has."));
        }
        status = report;
        if (heartbeat.hasStatus()) {
            context.observed()
                    .recentFailures()
                    .reportBusy(broker, heartbeat.getLongActionsList(), heartbeat.getLongActionAgesMsList());
            context.observed().optionalHandOvers().report(broker, heartbeat.getReleaseProgressList());
            // Before the report: a served partition without a job's report counts as having no job.
            context.observed().jobs().report(context.image(), broker, heartbeat.getStatus());
            context.observed().jobOrders().taken(broker, heartbeat.getStatus().getTakenJobOrdersList());
        }
        if (heartbeat.hasCopies()) {
            copies.add(context.image(), heartbeat.getCopies());
        }
        context.copies().publish(broker, copies);
        context.observed().publish(broker, report);
        ControllerFailures carried = heartbeat.getStatus().getControllerFailures();
        if (carried.getFailuresCount() + carried.getPendingCount() > 0
                && carried.getBrokerId() != context.controller().controllerId()) {
            context.observed().rollouts().inherit(carried);
        }
        verdicts = report.awaitsVerdict()
                ? context.observed().observe(context.image(), nowNs, 0).verdicts(broker)
                : LeaseRenewal.getDefaultInstance();

        for (LostReplica lost : heartbeat.getLostReplicasList()) {
            context.image()
                    .partition(lost.getResourceId(), lost.getPartition())
                    .ifPresent(state -> context.positions().withdraw(state, broker));
        }
        List<ReplicaPosition> candidates =
                context.positions().report(context.image(), broker, epoch, heartbeat.getPositionsList(), nowNs);
        boolean room = queue.add(heartbeat, candidates);
        queue.bring();
        continueHandOvers(heartbeat, nowNs); // after the releases, which make room for an offer
        if (!room) {
            return Optional.of(new SessionRefusal(
                    RefusalCode.OVERLOADED, "Too many reports of broker " + broker + " are queued at the controller."));
        }
        return Optional.empty();
    }

    /** If the command fails, the agreements expire, and balance asks again. */
    private void continueHandOvers(Heartbeat heartbeat, long nowNs) {
        if (heartbeat.getAgreedHandOversCount() + heartbeat.getOfferedHandOversCount() == 0) {
            return;
        }
        OwnerRequests requests = context.observed().ownerRequests();
        List<ContinueHandOvers.Request> agreed =
                requests.agreed(broker, heartbeat.getAgreedHandOversList(), heartbeat.getOfferedHandOversList(), nowNs);
        if (!agreed.isEmpty()) {
            var unused =
                    context.submitter().submit(new ContinueHandOvers(agreed)).thenAccept(requests::end);
        }
    }

    /** Returns false if too many checkpoints are queued. */
    boolean save(List<CheckpointSave> saves) {
        return checkpoints.add(saves);
    }

    /** False while another heartbeat would have an effect, even if it reported nothing. */
    boolean isSettled() {
        BrokerReport last = status;
        return last != null && !last.awaitsVerdict() && queue.isEmpty();
    }

    /** The part of a renewal that answers the reports. */
    LeaseRenewal.Builder answer() {
        LeaseRenewal.Builder answer = verdicts.toBuilder();
        Optional.ofNullable(queue.lossesRecorded()).ifPresent(answer::setLossesRecorded);
        answer.setOptionalReleases(context.observed().optionalHandOvers().of(broker));
        answer.addAllJobOrders(context.observed().jobOrders().of(broker));
        int controllerId = context.controller().controllerId();
        ControllerFailures failures = context.observed().rollouts().failuresOf(controllerId);
        if (!failures.equals(sentFailures)) {
            sentFailures = failures;
            answer.setControllerFailures(failures);
        }
        return answer;
    }

    /** Drops what is queued: the broker reports it again in its next session. */
    void close() {
        context.copies().withdraw(broker, copies);
        checkpoints.close();
        queue.close();
    }
}
