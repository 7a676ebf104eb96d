package io.muster.client.restart;

import io.muster.log.v1.BrokerWorkload;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.WaitsFor;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts a broker's replicas that are not ready yet, its unserved partitions, and its leaderships that are still with others. Not thread-safe. */
final class ReplicaCount {
    private final int broker;
    private final HandledResources workload;
    private final List<String> troubled = new ArrayList<>();
    private final List<PartitionInfo> notServed = new ArrayList<>();
    /** By resource, the partitions that the broker serves. */
    private final Map<String, BitSet> served = new HashMap<>();

    private int unready;
    private boolean leadsAny;
    private boolean isAddingAny;
    private int away;
    private String example = "";

    ReplicaCount(int broker, BrokerWorkload workload) {
        this.broker = broker;
        this.workload = HandledResources.of(workload);
    }

    void add(ListPartitionsReply piece) {
        piece.getPartitionsList().forEach(this::add);
    }

    private void add(PartitionInfo partition) {
        boolean isUnserved = partition.getObserved().getService() == PartitionStatus.Service.UNSERVED;
        boolean isSuspected = !partition.getReason().isEmpty();
        if (isUnserved || isSuspected) {
            troubled.add(name(partition));
        }
        boolean isPreferred = partition.getReplicasList().indexOf(broker) == 0;
        if (partition.getLeader() == broker ? isUnserved : (isPreferred && isSuspected)) {
            notServed.add(partition);
        } else if (partition.getLeader() == broker
                && partition.getObserved().getService() == PartitionStatus.Service.SERVED) {
            of(served, partition.getResource()).set(partition.getPartition());
        }
        if (partition.getElection()) {
            return; // it does not return, and the new process need not enter it
        }
        leadsAny |= partition.getLeader() == broker;
        isAddingAny |= partition.getAddingList().contains(broker)
                && !partition.getReadyList().contains(broker);
        boolean isMoving = partition.getAddingList().contains(broker)
                || partition.getRemovingList().contains(broker);
        if (isMoving || !partition.getReplicasList().contains(broker) || isUnhandled(partition)) {
            return;
        }
        if (!partition.getReadyList().contains(broker) || isPreparing(partition)) {
            unready++;
            example = example.isEmpty() ? name(partition) : example;
        } else if (partition.getReplicas(0) == broker
                && partition.getLeader() != broker
                // balance leaves a suspect where it is
                && partition.getReason().isEmpty()) {
            away++;
        }
    }

    /** Such a replica never becomes ready. An idle broker keeps one only while nobody leads the partition. */
    private boolean isUnhandled(PartitionInfo partition) {
        return workload.excludes(partition.getResource())
                || isDormant(partition)
                || (workload.equals(HandledResources.NONE) && partition.getLeader() < 0);
    }

    /** A paused resource has the same status, but its partitions wait for their resumption. */
    private static boolean isDormant(PartitionInfo partition) {
        return partition.getObserved().getService() == PartitionStatus.Service.PAUSED
                && partition.getWaitsFor() == WaitsFor.NEW_HOST;
    }

    /** The log can still list a replica as ready that the new process has not prepared. */
    private boolean isPreparing(PartitionInfo partition) {
        return partition.getObserved().getReplicasList().stream()
                .anyMatch(replica ->
                        replica.getBrokerId() == broker && replica.getState() == ReplicaStatus.State.PREPARING);
    }

    static String name(PartitionInfo partition) {
        return partition.getResource() + "/" + partition.getPartition();
    }

    /** The unserved or suspected partitions that have a replica on the broker. */
    List<String> troubled() {
        return troubled;
    }

    /** The partitions that prefer the broker, but stay elsewhere after a failed lead. */
    List<String> keptElsewhere() {
        return notServed.stream()
                .filter(partition -> partition.getLeader() != broker)
                .map(ReplicaCount::name)
                .toList();
    }

    /** Adds the partitions that the broker serves to {@code seen}, by resource. */
    void addServedTo(Map<String, BitSet> seen) {
        served.forEach((resource, partitions) -> of(seen, resource).or(partitions));
    }

    /** The unserved partitions that the broker leads and those {@link #keptElsewhere}, except for those in {@code seen}. */
    List<String> notServed(Map<String, BitSet> seen) {
        return notServed.stream()
                .filter(partition -> !of(seen, partition.getResource()).get(partition.getPartition()))
                .map(ReplicaCount::name)
                .toList();
    }

    private static BitSet of(Map<String, BitSet> byResource, String resource) {
        return byResource.computeIfAbsent(resource, unused -> new BitSet());
    }

    /** Elections do not count. */
    boolean leadsAny() {
        return leadsAny;
    }

    /** True if it leads nothing yet, and prepares a replica that is moving to it. */
    boolean awaitsFirstMove() {
        return !leadsAny && isAddingAny;
    }

    int unready() {
        return unready;
    }

    /** Partitions that prefer the broker and are led by another one, or by nobody. */
    int away() {
        return away;
    }

    /** A partition whose replica is not ready; empty if there is none. */
    String example() {
        return example;
    }
}
