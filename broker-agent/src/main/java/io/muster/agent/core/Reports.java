package io.muster.agent.core;

import io.muster.agent.Partition;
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
final class Reports {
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
    private final VitalsReport vitals = new VitalsReport();

    StatusReports status() {
        return status;
    }

    VitalsReport vitals() {
        return vitals;
    }

    /** A call of {@code prepare} has reported progress for the first time. Any thread may call this. */
    void addProgress(PreparationHandle preparation) {
        progress.add(preparation);
    }

    /** Compares what the image says about {@code replica} with what is true here. */
    void update(LocalReplica replica, Standing standing, long nowNs) {
        // Only an unfenced broker's replicas get into the ready set. A fenced one reports them once it is unfenced.
        ready.update(replica, standing.unfenced() && replica.becameReady());
        unready.update(replica, standing.registered() && replica.becameUnready());
        failing.update(replica, standing.mayLead() && replica.failsToLead());
        led.update(replica, standing.mayLead() && replica.leadsThoughSuspected());
        // A promise for good: the image has taken the leadership away, so no ownership can begin at this epoch again.
        released.update(replica, standing.registered() && replica.hasReleased());
        replication.update(replica, standing);
        status.update(replica, standing, nowNs);
    }

    boolean hasUnsent() {
        return ready.hasUnsent()
                || unready.hasUnsent()
                || released.hasUnsent()
                || failing.hasUnsent()
                || led.hasUnsent()
                || replication.hasUnsent()
                || status.hasBacklog();
    }

    void repeatAll() {
        ready.repeatAll();
        unready.repeatAll();
        released.repeatAll();
        failing.repeatAll();
        led.repeatAll();
        replication.repeatAll();
        status.repeatAll();
        vitals.repeatAll();
    }

    /** Adds the reports that are due, releases first: the next owners wait for them. */
    void fill(Heartbeat.Builder heartbeat, long nowNs) {
        int room = MAX_PER_HEARTBEAT;
        List<LocalReplica> releases = released.take(room, nowNs);
        for (LocalReplica replica : releases) {
            heartbeat.addReleased(Released.newBuilder()
                    .setResourceId(replica.partition().resourceId())
                    .setPartition(replica.partition().number())
                    .setLeaderEpoch(replica.releasingEpoch()));
        }
        room -= releases.size();
        List<LocalReplica> lost = unready.take(room, nowNs);
        addRefs(lost, heartbeat::addBecameUnready);
        addReady(ready.take(room - lost.size(), nowNs), heartbeat);
        for (LocalReplica replica : failing.take(MAX_LEADS_PER_HEARTBEAT, nowNs)) {
            heartbeat.addFailedLeads(lead(replica).setReason(ApplicationText.line(replica.failureToLead())));
        }
        for (LocalReplica replica : led.take(MAX_LEADS_PER_HEARTBEAT, nowNs)) {
            heartbeat.addLed(lead(replica));
        }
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
            if (replica.becameReady()) { // the list may be behind the image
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

    private static PartitionRefs.Builder add(Partition partition, Map<Long, PartitionRefs.Builder> byResource) {
        return byResource
                .computeIfAbsent(
                        partition.resourceId(), id -> PartitionRefs.newBuilder().setResourceId(id))
                .addPartitions(partition.number());
    }
}
