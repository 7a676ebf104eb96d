package io.muster.node;

import io.muster.agent.Partition;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.status.BrokerHealth;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The durable partitions that may be lost with a broker's disk. Stateless.
 *
 * @param image the broker's own image, in which the readiness of other replicas may be stale
 */
record LocalOnlyCopies(int nodeId, MetadataImage image) {
    /** All its durable partitions. */
    List<Partition> possible() {
        return image.work(nodeId)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .filter(state -> state.resource().stateKind() == StateKind.STATE_DURABLE)
                .map(state ->
                        new Partition(state.resource().name(), state.resource().id(), state.partition()))
                .toList();
    }

    /** Those for which the controller knows no ready replica on another broker that is up and not {@code leaving}. */
    List<Partition> confirmed(MusterAdmin admin, Collection<Integer> leaving) {
        Set<Integer> staying =
                Answers.await(admin.listBrokers(ListBrokersRequest.getDefaultInstance())).getBrokersList().stream()
                        .filter(BrokerHealth::isUp)
                        .map(BrokerInfo::getId)
                        .filter(id -> id != nodeId && !leaving.contains(id))
                        .collect(Collectors.toSet());
        Map<String, Partition> durable = new LinkedHashMap<>();
        possible().forEach(partition -> durable.put(partition.toString(), partition));
        Set<String> unsafe = Answers.await(admin.listPartitions(
                        ListPartitionsRequest.newBuilder().setBroker(nodeId).build()))
                .getPartitionsList()
                .stream()
                .filter(info -> info.getReadyList().stream().noneMatch(staying::contains))
                .map(info -> info.getResource() + "/" + info.getPartition())
                .collect(Collectors.toSet());
        durable.keySet().retainAll(unsafe);
        return List.copyOf(durable.values());
    }
}
