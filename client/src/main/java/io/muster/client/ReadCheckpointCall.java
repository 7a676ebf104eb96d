package io.muster.client;

import io.muster.client.locate.ControllerCall;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.CheckpointInfo;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.util.List;
import java.util.Optional;

/** Reads one checkpoint. Every request is strict, so a deposed controller answers none. Blocks. Used once, by one thread. */
final class ReadCheckpointCall {
    private final String resource;
    private final int partition;
    private final ControllerCall call;

    ReadCheckpointCall(String resource, int partition, ControllerCall call) {
        this.resource = resource;
        this.partition = partition;
        this.call = call;
    }

    Optional<byte[]> read() {
        if (resource.isEmpty()) { // the requests take that to mean all resources
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "Name the resource whose checkpoint to read.");
        }
        ListCheckpointsRequest request = ListCheckpointsRequest.newBuilder()
                .setResource(resource)
                .setAfter(CheckpointInfo.newBuilder().setResource(resource).setPartition(partition - 1))
                .setPageSize(1)
                .setWithValues(true)
                .setStrict(true)
                .build();
        List<CheckpointInfo> page;
        try {
            page = call.ask(stub -> stub.listCheckpoints(request)).getCheckpointsList();
        } catch (MusterException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
        if (!page.isEmpty() && page.get(0).getPartition() == partition) {
            return Optional.of(page.get(0).getValue().toByteArray());
        }
        if (partition != 0) {
            checkPartitionExists();
        }
        return Optional.empty();
    }

    /** A resource that is being deleted counts as absent. */
    private void checkPartitionExists() {
        ListResourcesRequest request = ListResourcesRequest.newBuilder()
                .setName(resource)
                .setStrict(true)
                .build();
        for (ResourceInfo info :
                call.next().ask(stub -> stub.listResources(request)).getResourcesList()) {
            int count = info.hasPlannedPartitions() ? info.getPlannedPartitions() : info.getPartitions();
            if (count > 0 && (partition < 0 || partition >= count)) {
                throw new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no partition " + resource + "/" + partition + "; " + resource
                                + " has partitions 0 to " + (count - 1) + ".");
            }
        }
    }
}
