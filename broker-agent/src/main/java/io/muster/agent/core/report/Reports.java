package io.muster.agent.core.report;

import io.muster.agent.Partition;
import io.muster.agent.core.call.CallDeadlines;
import io.muster.agent.core.handover.HandOverConsent;
import io.muster.agent.core.handover.ReleaseReports;
import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.core.replica.AwaitedCall;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.agent.core.replica.ReplicaTarget;
import io.muster.agent.core.replica.ReplicaValidity;
import io.muster.agent.core.rollout.FailedPartitions;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.Released;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What heartbeats report about single partitions. Reports are sent in bulk: ten thousand partitions that become ready are one
 * message. Not thread-safe.
 */
public final class Reports {
    /** Most partitions in one heartbeat, which is then about 400 kB. The rest follows at once in the next ones. */
    static final int MAX_PER_HEARTBEAT = 20_000;

    /** Most partitions in one heartbeat that failed to lead, or lead though suspected. */
    private static final int MAX_LEADS_PER_HEARTBEAT = 200;

    /** A large creation makes ready reports queue at the controller, and repeats would make that queue longer. */
    private static final int READY_REPEATS_PER_SECOND = 1000;

    private final ReportList ready = new ReportList(READY_REPEATS_PER_SECOND);
    private final ReportList unready = new ReportList();
    private final ReportList released = new ReportList();
    private final ReportList failing = new ReportList();
    private final ReportList led = new ReportList();
    private final ReplicationReports replication = new ReplicationReports();
    private final ProgressReports progress = new ProgressReports();
    private final StatusReports status = new StatusReports();
    private final VitalsReport vitals;

    private final LossReports losses = new LossReports();
    private final CallDeadlines deadlines;

    private final ReleaseReports handOvers;
    private final HandOverConsent consent;
    private final StartingLeads starting;
    private final EntryReports entries;

    public Reports(
            CallDeadlines deadlines,
            ReleaseReports handOvers,
            HandOverConsent consent,
            StartingLeads starting,
            EntryReports entries,
            VitalsReport vitals) {
        this.entries = entries;
        this.handOvers = handOvers;
        this.vitals = vitals;
        this.deadlines = deadlines;
        this.consent = consent;
        this.starting = starting;
    }

    public HandOverConsent consent() {
        return consent;
    }

    public StartingLeads starting() {
        return starting;
    }

    public EntryReports entries() {
        return entries;
    }

    public LossReports losses() {
        return losses;
    }

    public StatusReports status() {
        return status;
    }

    public VitalsReport vitals() {
        return vitals;
    }

    /** A call of {@code prepare} has reported progress for the first time. Any thread may call this. */
    public void addProgress(PreparationHandle preparation) {
        progress.add(preparation);
    }

    /** Compares what the image says about {@code replica} with what is true here. */
    public void update(LocalReplica replica, Standing standing, long nowNs) {
        // Only an unfenced broker's replicas get into the ready set. A fenced one reports them once it is unfenced.
        ready.update(replica, standing.unfenced() && becameReady(replica));
        unready.update(replica, standing.registered() && becameUnready(replica));
        failing.update(replica, standing.mayLead() && !standing.leaving() && failsToLead(replica));
        noteFailure(replica, nowNs);
        updateGate(replica, nowNs);
        led.update(replica, standing.mayLead() && leadsThoughSuspected(replica));
        // A promise for good: the image has taken the leadership away, so no ownership can begin at this epoch again.
        released.update(replica, standing.registered() && replica.hasReleased());
        replication.update(replica, standing);
        losses.update(replica);
        status.update(replica, standing, nowNs);
        starting.update(replica, nowNs);
        handOvers.update(replica, nowNs);
        consent.update(replica);
    }

    private void noteFailure(LocalReplica replica, long nowNs) {
        ReplicaTarget target = replica.target();
        if (failsToLead(replica) || (target.leads() && replica.failsToPrepare())) {
            boolean isTimeout = deadlines.overdue(replica) != null;
            vitals.failures().leadFailed(replica, failedLead(replica).getReason(), isTimeout, nowNs);
        } else if (target.membership() == ReplicaTarget.Membership.ADDING && replica.failsToPrepare()) {
            vitals.failures().moveFailed(replica.partition().resourceId(), nowNs);
        }
    }

    private void updateGate(LocalReplica replica, long nowNs) {
        AwaitedCall overdue = deadlines.overdue(replica);
        if (overdue != null && !replica.isReleasing()) {
            FailedPartitions.Kind kind =
                    replica.target().leads() ? FailedPartitions.Kind.TIMEOUT : FailedPartitions.Kind.REPLICA;
            vitals.rollout().failed(replica, kind, overdue.problem(), nowNs);
        } else if (overdue != null && replica.target().leads()) {
            vitals.rollout().blockedByRelease(replica, nowNs);
        }
        vitals.rollout().update(replica, nowNs);
    }

    /** The application can lead it, and the image does not say so yet. */
    private static boolean becameReady(LocalReplica replica) {
        ReplicaTarget target = replica.target();
        boolean leaderDecides = target.isReplicated() && target.leaderEpoch() > 0;
        return target.isAssigned()
                && !target.isReady()
                && replica.isPrepared()
                && !replica.isReleasing()
                && !leaderDecides;
    }

    /** The image says that the application can lead it, and it cannot; or a move waits for it, and {@code prepare} keeps failing or cannot start. */
    private boolean becameUnready(LocalReplica replica) {
        ReplicaTarget target = replica.target();
        boolean hangs = replica.isAbandoned() || deadlines.overdue(replica) != null;
        return switch (target.membership()) {
            // A leader that hangs fails to lead instead. A durable replica stays ready: it has the data, perhaps the
            // only copy.
            case READY ->
                replica.failsToPrepare()
                        || replica.validity() == ReplicaValidity.LOST
                        || (hangs && !target.leads() && !target.isDurable());
            case ADDING -> hangs || (!replica.isPrepared() && replica.attempts().areHopeless());
            // Without this report, the controller would take it for a long prepare.
            case NOT_READY -> hangs && replica.isReleasing();
            case NONE -> false;
        };
    }

    /** {@code lead} has failed several times in a row, the application has given the partition up, or a call has missed its deadline. */
    private boolean failsToLead(LocalReplica replica) {
        boolean hasTried = !replica.hasFailed()
                && (replica.phase() == ReplicaPhase.STANDBY || replica.phase() == ReplicaPhase.RELEASING);
        return replica.target().leads()
                && (deadlines.overdue(replica) != null
                        || (hasTried && replica.attempts().areHopeless()));
    }

    private LeadReport.Builder failedLead(LocalReplica replica) {
        AwaitedCall overdue = deadlines.overdue(replica);
        LeadReport.Builder report = lead(replica);
        if (overdue == null) {
            return report.setReason(replica.attempts().lastFailure());
        }
        if (!replica.isReleasing() && replica.call() != null && overdue.kind() != CallbackKind.DROP) {
            deadlines.describeMiss(replica, report);
        }
        return report.setReason(overdue.problem());
    }

    /** Several owners failed while leading this partition, and this broker leads it well. */
    private static boolean leadsThoughSuspected(LocalReplica replica) {
        return replica.strikes() > 1 && replica.target().leads() && replica.phase() == ReplicaPhase.LEADING;
    }

    public boolean hasUnsent() {
        return ready.hasUnsent()
                || unready.hasUnsent()
                || released.hasUnsent()
                || failing.hasUnsent()
                || led.hasUnsent()
                || losses.hasUnsent()
                || entries.hasUnsent()
                || replication.hasUnsent()
                || handOvers.hasUnsent()
                || consent.hasUnsent()
                || starting.hasNewRoom()
                || status.hasBacklog();
    }

    public void repeatAll() {
        ready.repeatAll();
        unready.repeatAll();
        released.repeatAll();
        failing.repeatAll();
        led.repeatAll();
        replication.repeatAll();
        status.repeatAll();
        vitals.repeatAll();
        starting.repeatAll();
        entries.repeatAll();
        consent.clear();
    }

    /** Adds the reports that are due, releases first: the next owners wait for them. */
    public void fill(Heartbeat.Builder heartbeat, long nowNs) {
        int room = MAX_PER_HEARTBEAT;
        List<LocalReplica> releases = released.take(room, nowNs);
        for (LocalReplica replica : releases) {
            if (!replica.hasReleased()) {
                continue; // the list may be behind the image
            }
            heartbeat.addReleased(Released.newBuilder()
                    .setResourceId(replica.partition().resourceId())
                    .setPartition(replica.partition().number())
                    .setLeaderEpoch(replica.target().leaderEpoch()));
        }
        room -= releases.size();
        List<LocalReplica> lost = unready.take(room, nowNs);
        addRefs(lost, heartbeat::addBecameUnready);
        addReady(ready.take(room - lost.size(), nowNs), heartbeat);
        for (LocalReplica replica : failing.take(MAX_LEADS_PER_HEARTBEAT, nowNs)) {
            heartbeat.addFailedLeads(failedLead(replica));
        }
        for (LocalReplica replica : led.take(MAX_LEADS_PER_HEARTBEAT, nowNs)) {
            heartbeat.addLed(lead(replica));
        }
        heartbeat.setSucceededLate(deadlines.takeLateSuccess());
        handOvers.fill(heartbeat, nowNs);
        consent.fill(heartbeat);
        losses.fill(heartbeat);
        entries.fill(heartbeat, nowNs);
        replication.fill(heartbeat, nowNs);
        progress.fill(heartbeat, nowNs);
    }

    private static LeadReport.Builder lead(LocalReplica replica) {
        return LeadReport.newBuilder()
                .setResourceId(replica.partition().resourceId())
                .setPartition(replica.partition().number())
                .setLeaderEpoch(replica.leadEpoch());
    }

    private static void addReady(List<LocalReplica> replicas, Heartbeat.Builder heartbeat) {
        Map<Long, PartitionRefs.Builder> byResource = new LinkedHashMap<>();
        for (LocalReplica replica : replicas) {
            if (becameReady(replica)) { // the list may be behind the image
                add(replica.partition(), byResource).addLeaderEpochs(replica.preparedAtEpoch());
            }
        }
        byResource
                .values()
                .forEach(refs -> heartbeat.addBecameReady(refs.setAppliedOffset(heartbeat.getAppliedOffset())));
    }

    private static void addRefs(List<LocalReplica> replicas, Consumer<PartitionRefs> out) {
        refs(replicas.stream().map(LocalReplica::partition).toList(), out);
    }

    /** The partitions, resource by resource. */
    static void refs(List<Partition> partitions, Consumer<PartitionRefs> out) {
        Map<Long, PartitionRefs.Builder> byResource = new LinkedHashMap<>();
        partitions.forEach(partition -> add(partition, byResource));
        byResource.values().forEach(refs -> out.accept(refs.build()));
    }

    static PartitionRefs.Builder add(Partition partition, Map<Long, PartitionRefs.Builder> byResource) {
        return byResource
                .computeIfAbsent(
                        partition.resourceId(), id -> PartitionRefs.newBuilder().setResourceId(id))
                .addPartitions(partition.number());
    }
}
