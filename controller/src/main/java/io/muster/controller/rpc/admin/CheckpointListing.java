package io.muster.controller.rpc.admin;

import io.muster.controller.decide.KnownResources;
import io.muster.controller.rpc.RpcLimits;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CheckpointInfo;
import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import java.util.List;
import java.util.PrimitiveIterator;

/** Lists checkpoints in pages. Stateless. */
final class CheckpointListing {
    private CheckpointListing() {}

    static ListCheckpointsReply.Builder page(MetadataImage image, ListCheckpointsRequest request) {
        ListCheckpointsReply.Builder page = ListCheckpointsReply.newBuilder().setOffset(image.nextOffset());
        Iterable<Resource> resources = request.getResource().isEmpty()
                ? image.resources()
                : List.of(KnownResources.resource(image, request.getResource()));
        int pageSize = request.getPageSize() > 0 ? request.getPageSize() : Integer.MAX_VALUE;
        long bytes = 0;
        for (Resource resource : resources) {
            int order = resource.name().compareTo(request.getAfter().getResource());
            if (order < 0) {
                continue;
            }
            PrimitiveIterator.OfInt partitions = image.checkpoints()
                    .partitionsOf(resource)
                    .filter(p -> order > 0 || p > request.getAfter().getPartition())
                    .iterator();
            while (partitions.hasNext()) {
                if (bytes >= RpcLimits.RESOURCE_PAGE_BYTES || page.getCheckpointsCount() == pageSize) {
                    return page.setHasMore(true);
                }
                CheckpointInfo info = info(image, resource, partitions.nextInt(), request.getWithValues());
                page.addCheckpoints(info);
                bytes += info.getSerializedSize();
            }
        }
        return page;
    }

    /** The partition must have a checkpoint. */
    static CheckpointInfo info(MetadataImage image, Resource resource, int partition, boolean withValue) {
        Checkpoint checkpoint =
                image.checkpoints().at(resource.slotOf(partition)).orElseThrow();
        CheckpointInfo.Builder info = CheckpointInfo.newBuilder()
                .setResource(resource.name())
                .setPartition(partition)
                .setSizeBytes(checkpoint.value().size())
                .setLeaderEpoch(checkpoint.leaderEpoch())
                .setTimestampMs(checkpoint.timestampMs());
        return (withValue ? info.setValue(checkpoint.value()) : info).build();
    }
}
