package io.muster.node;

import io.muster.agent.Partition;
import io.muster.client.status.BrokerHealth;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ResourceInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The durable partitions that may be lost with a broker's disk. Stateless. */
record LocalOnlyCopies(int nodeId) {
    /** All its durable partitions. Its own image cannot tell more: the readiness of other replicas may be stale there. */
    List<Partition> possible(MetadataImage image) {
        return image.work(nodeId)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .filter(state -> state.resource().isDurable())
                .map(state ->
                        new Partition(state.resource().name(), state.resource().id(), state.partition()))
                .toList();
    }

    /**
     * Those for which the controller knows no copy on a broker that stays. The reads are strict, so of two brokers that leave at once, at
     * least one sees the other's operation.
     */
    List<Partition> confirmed(BoundedAdmin controller) {
        ListResourcesReply resources = controller.ask(admin -> admin.listResources(
                ListResourcesRequest.newBuilder().setStrict(true).build()));
        Map<String, Long> durable = resources.getResourcesList().stream()
                .filter(resource -> resource.getStateKind() == StateKind.STATE_DURABLE)
                .collect(Collectors.toMap(ResourceInfo::getName, ResourceInfo::getResourceId));
        if (durable.isEmpty()) {
            return List.of();
        }
        Set<Integer> staying = staying(controller);
        ListPartitionsRequest.Builder request =
                ListPartitionsRequest.newBuilder().setStrict(true);
        if (Generation.of(resources.getOffset()) == Generation.FIRST) {
            request.setBroker(nodeId); // after a restore, the data of others may be here too
        }
        List<Partition> only = new ArrayList<>();
        controller.ask(admin -> admin.listPartitions(request.build(), piece -> {
            for (PartitionInfo info : piece.getPartitionsList()) {
                Long resourceId = durable.get(info.getResource());
                if (resourceId != null && mayBeOnlyHere(info, resourceId, piece.getOffset(), staying)) {
                    only.add(new Partition(info.getResource(), resourceId, info.getPartition()));
                }
            }
        }));
        return only;
    }

    /** @param offset of the image that {@code info} is from */
    boolean mayBeOnlyHere(PartitionInfo info, long resourceId, long offset, Set<Integer> staying) {
        return Generation.isUnconfirmed(resourceId, info.getLeaderEpoch(), offset)
                || (info.getReplicasList().contains(nodeId)
                        && info.getObserved().getReplicasList().stream()
                                .filter(LocalOnlyCopies::reportsData)
                                .map(ReplicaStatus::getBrokerId)
                                .noneMatch(id -> staying.contains(id)
                                        && info.getReadyList().contains(id)));
    }

    private static boolean reportsData(ReplicaStatus replica) {
        return switch (replica.getState()) {
            case STANDBY, STARTING, SERVING, SUSPENDED, RELEASING -> true;
            default -> false;
        };
    }

    /** The other brokers that are up, have their data, and are not being emptied. */
    private Set<Integer> staying(BoundedAdmin controller) {
        Set<Integer> leaving = controller
                .ask(admin -> admin.listOperations(
                        ListOperationsRequest.newBuilder().setStrict(true).build()))
                .getOperationsList()
                .stream()
                .filter(LocalOnlyCopies::isEmptying)
                .flatMap(operation -> operation.getBrokersList().stream())
                .collect(Collectors.toSet());
        return controller
                .ask(admin -> admin.listBrokers(
                        ListBrokersRequest.newBuilder().setStrict(true).build()))
                .getBrokersList()
                .stream()
                .filter(BrokerHealth::isUp)
                .filter(broker ->
                        broker.getObserved().getVitals().getDataProblem().isEmpty())
                .map(BrokerInfo::getId)
                .filter(id -> id != nodeId && !leaving.contains(id))
                .collect(Collectors.toSet());
    }

    /** True if the operation is open, and moves all replicas off its brokers. */
    static boolean isEmptying(OperationInfo operation) {
        return Operations.isOpen(operation.getState())
                && switch (operation.getKind()) {
                    case DECOMMISSION, DRAIN, REPLACE, REMOVE -> true;
                    default -> false;
                };
    }
}
