package io.muster.client;

import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeBrokerReply;
import io.muster.rpc.v1.DescribeBrokerRequest;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.DescribeResourceReply;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The common calls of {@link MusterAdmin} with plain arguments. The forms that take a request also offer dry runs, request ids and strict reads. */
public sealed interface AdminShortcuts permits MusterAdmin {
    /** See {@link MusterAdmin#listResources(ListResourcesRequest)}. */
    CompletionStage<ListResourcesReply> listResources(ListResourcesRequest request);

    /** All resources. */
    default CompletionStage<ListResourcesReply> listResources() {
        return listResources(ListResourcesRequest.getDefaultInstance());
    }

    /** See {@link MusterAdmin#describeResource(DescribeResourceRequest)}. */
    CompletionStage<DescribeResourceReply> describeResource(DescribeResourceRequest request);

    /** One resource and its partitions. */
    default CompletionStage<DescribeResourceReply> describeResource(String name) {
        return describeResource(
                DescribeResourceRequest.newBuilder().setName(name).build());
    }

    /** See {@link MusterAdmin#deleteResource(DeleteResourceRequest)}. */
    CompletionStage<ChangeReply> deleteResource(DeleteResourceRequest request);

    /** Deletes a resource and its partitions, when the owners of a leased one have released them. */
    default CompletionStage<ChangeReply> deleteResource(String name) {
        return deleteResource(DeleteResourceRequest.newBuilder().setName(name).build());
    }

    /** See {@link MusterAdmin#alterResource(AlterResourceRequest)}. */
    CompletionStage<CreateResourceReply> alterResource(AlterResourceRequest request);

    /**
     * Increases the partition count to {@code total}. Existing keys then map to other partitions, so this fails with FAILED_PRECONDITION unless
     * the resource is stateless, leased and {@linkplain #setPaused paused}. It waits until the owners have released it.
     */
    default CompletionStage<CreateResourceReply> growResource(String name, int total) {
        return growResource(name, total, false);
    }

    /**
     * Like {@link #growResource(String, int)}.
     *
     * @param acceptsRemap true grows any resource at once. A key may then have two owners, and its data does not move.
     * @since 0.7.0
     */
    default CompletionStage<CreateResourceReply> growResource(String name, int total, boolean acceptsRemap) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(total)
                .setAcceptRemap(acceptsRemap)
                .build());
    }

    /** Changes the number of replicas of each partition. */
    default CompletionStage<CreateResourceReply> setReplicas(String name, int replicas) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setReplicas(replicas)
                .build());
    }

    /** Pauses a resource, so that its owners release its partitions, or resumes it. */
    default CompletionStage<CreateResourceReply> setPaused(String name, boolean paused) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPaused(paused)
                .build());
    }

    /** See {@link MusterAdmin#describePartition(DescribePartitionRequest)}. */
    CompletionStage<DescribePartitionReply> describePartition(DescribePartitionRequest request);

    /** One partition: its leader, its replicas and its ready set. */
    default CompletionStage<DescribePartitionReply> describePartition(String resource, int partition) {
        return describePartition(DescribePartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .build());
    }

    /** See {@link MusterAdmin#movePartition(MovePartitionRequest)}. */
    CompletionStage<ChangeReply> movePartition(MovePartitionRequest request);

    /** Moves the leadership of a partition to another of its ready replicas. */
    default CompletionStage<ChangeReply> movePartition(String resource, int partition, int to) {
        return movePartition(MovePartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .setTo(to)
                .build());
    }

    /** See {@link MusterAdmin#reassignPartition(ReassignPartitionRequest)}. */
    CompletionStage<ChangeReply> reassignPartition(ReassignPartitionRequest request);

    /** Places a partition on these brokers, the preferred leader first, and pins it there. An empty list unpins it. */
    default CompletionStage<ChangeReply> reassignPartition(String resource, int partition, List<Integer> brokers) {
        return reassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .addAllReplicas(brokers)
                .build());
    }

    /** See {@link MusterAdmin#electLeader(ElectLeaderRequest)}. */
    CompletionStage<ChangeReply> electLeader(ElectLeaderRequest request);

    /** Elects the best remaining replica of a durable partition that no ready replica can lead. Data that only other replicas have is lost. */
    default CompletionStage<ChangeReply> electUnclean(String resource, int partition) {
        return electLeader(ElectLeaderRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .setUnclean(true)
                .build());
    }

    /** See {@link MusterAdmin#listBrokers(ListBrokersRequest)}. */
    CompletionStage<ListBrokersReply> listBrokers(ListBrokersRequest request);

    /** All brokers, including fenced ones. */
    default CompletionStage<ListBrokersReply> listBrokers() {
        return listBrokers(ListBrokersRequest.getDefaultInstance());
    }

    /** See {@link MusterAdmin#describeBroker(DescribeBrokerRequest)}. */
    CompletionStage<DescribeBrokerReply> describeBroker(DescribeBrokerRequest request);

    /** One broker and its partitions. */
    default CompletionStage<DescribeBrokerReply> describeBroker(int id) {
        return describeBroker(DescribeBrokerRequest.newBuilder().setId(id).build());
    }

    /** See {@link MusterAdmin#setBrokerCordon(SetBrokerCordonRequest)}. */
    CompletionStage<ChangeReply> setBrokerCordon(SetBrokerCordonRequest request);

    /** Cordons a broker, so that it keeps its assignments but receives no new ones, or removes the cordon. */
    default CompletionStage<ChangeReply> setBrokerCordon(int id, boolean cordoned) {
        return setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                .setId(id)
                .setCordoned(cordoned)
                .build());
    }

    /** See {@link MusterAdmin#setBrokerFence(SetBrokerFenceRequest)}. */
    CompletionStage<ChangeReply> setBrokerFence(SetBrokerFenceRequest request);

    /** Fences a broker until it is unfenced in the same way, or removes such a fence. */
    default CompletionStage<ChangeReply> setBrokerFence(int id, boolean fenced, String reason) {
        return setBrokerFence(SetBrokerFenceRequest.newBuilder()
                .setId(id)
                .setFenced(fenced)
                .setReason(reason)
                .build());
    }

    /** See {@link MusterAdmin#canStop(CanStopRequest)}. */
    CompletionStage<CanStopReply> canStop(CanStopRequest request);

    /** Whether a broker can be stopped now safely; if not, why. */
    default CompletionStage<CanStopReply> canStop(int id) {
        return canStop(CanStopRequest.newBuilder().addBrokers(id).build());
    }

    /** See {@link MusterAdmin#startOperation(StartOperationRequest)}. */
    CompletionStage<OperationReply> startOperation(StartOperationRequest request);

    /** Starts moving all replicas off a broker, which then stays cordoned. Completes when the drain has started. */
    default CompletionStage<OperationReply> drainBroker(int id) {
        return startOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(id)
                .build());
    }

    /** See {@link MusterAdmin#listOperations(ListOperationsRequest)}. */
    CompletionStage<ListOperationsReply> listOperations(ListOperationsRequest request);

    /** Operations in progress and the most recently finished ones. */
    default CompletionStage<ListOperationsReply> listOperations() {
        return listOperations(ListOperationsRequest.getDefaultInstance());
    }

    /** See {@link MusterAdmin#describeQuorum(DescribeQuorumRequest)}. */
    CompletionStage<DescribeQuorumReply> describeQuorum(DescribeQuorumRequest request);

    /** The voters and the metadata log. */
    default CompletionStage<DescribeQuorumReply> describeQuorum() {
        return describeQuorum(DescribeQuorumRequest.getDefaultInstance());
    }
}
