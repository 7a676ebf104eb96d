package io.muster.metadata.image;

import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.PartitionLoadRecord;
import io.muster.log.v1.PinRecord;
import io.muster.log.v1.RequestRecord;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.RevocationRecord;
import io.muster.log.v1.SettingRecord;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.SlotRuns;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Writes an image as the pieces of a snapshot. The same image always yields the same bytes (invariant 2), which is also how
 * images are compared. Stateless.
 */
public final class ImageWriter {
    /** The number of partitions in one piece. */
    private static final int PARTITIONS_PER_CHUNK = 8192;

    private ImageWriter() {}

    public static SnapshotHeader header(MetadataImage image) {
        return SnapshotHeader.newBuilder()
                .setFormatLevel(image.formatLevel())
                .setClusterId(image.clusterId())
                .setLogId(image.logId())
                .setLastAssignedNodeId(image.lastAssignedNodeId())
                .setNextOffset(image.nextOffset())
                .setTrailingCheckpointBatches(image.trailingCheckpointBatches)
                .setControllerEpoch(image.controllerEpoch())
                .setTimestampMs(image.timestampMs())
                .setBrokers(image.brokerCount())
                .setResources(image.resourceCount())
                .setPartitions(image.partitionCount())
                .setTableSize(image.tableSize())
                .setFencingLiftedUntilMs(image.fencingLiftedUntilMs())
                .setBalancePausedUntilMs(image.balancePausedUntilMs())
                .setClockMs(image.clockMs())
                .setLongestSessionTimeoutMs(image.longestSessionTimeoutMs())
                .build();
    }

    /** Passes every piece to {@code out}: brokers, resources, partitions, what operators ordered, kept answers. */
    public static void write(MetadataImage image, Consumer<SnapshotChunk> out) {
        for (Broker broker : image.brokers()) {
            out.accept(SnapshotChunk.newBuilder().setBroker(broker.toRecord()).build());
        }
        for (Resource resource : image.resources()) {
            out.accept(SnapshotChunk.newBuilder().setResource(record(resource)).build());
        }
        writePartitions(image, out);
        for (Suspect suspect : image.suspects()) {
            out.accept(SnapshotChunk.newBuilder().setSuspect(suspect.toRecord()).build());
        }
        for (PinRecord pin : image.sets.pins()) {
            out.accept(SnapshotChunk.newBuilder().setPin(pin).build());
        }
        for (PartitionLoadRecord load : image.sets.loads().toRecords()) {
            out.accept(SnapshotChunk.newBuilder().setPartitionLoad(load).build());
        }
        image.checkpoints.write(rows ->
                out.accept(SnapshotChunk.newBuilder().setCheckpoints(rows).build()));
        for (OperationRecord operation : image.operations.all()) {
            out.accept(SnapshotChunk.newBuilder().setOperation(operation).build());
        }
        for (SettingRecord setting : image.settings.all()) {
            out.accept(SnapshotChunk.newBuilder().setSetting(setting).build());
        }
        for (RevocationRecord revocation : image.revocations.all()) {
            out.accept(SnapshotChunk.newBuilder().setRevocation(revocation).build());
        }
        for (RemovedBroker broker : image.removedBrokers.values()) {
            out.accept(SnapshotChunk.newBuilder()
                    .setRemovedBroker(broker.toRecord())
                    .build());
        }
        if (image.leases.areRenewedByMajority()) {
            out.accept(SnapshotChunk.newBuilder()
                    .setLeases(image.leases.toSnapshot())
                    .build());
        }
        for (RequestRecord request : image.requests.records()) {
            out.accept(SnapshotChunk.newBuilder().setRequest(request).build());
        }
    }

    /** A resource as snapshots have it. */
    public static ResourceRecord record(Resource resource) {
        ResourceRecord.Builder record = ResourceRecord.newBuilder()
                .setName(resource.name())
                .setResourceId(resource.id())
                .setPartitions(resource.partitions())
                .setReplicationFactor(resource.replicationFactor())
                .setStateKind(resource.stateKind())
                .setOwnership(resource.ownership())
                .setFirstSlot(resource.slots().first())
                .putAllRequiredTags(new TreeMap<>(resource.requiredTags()))
                .setProofOfDeath(resource.policy().proofOfDeath())
                .setWeight(resource.policy().weight())
                .setPaused(resource.isPaused())
                .setHasJobs(resource.hasJobs())
                .setFailures(resource.policy().failures())
                .setColocatedWith(resource.affinity().colocatedWith())
                .setApartFrom(resource.affinity().apartFrom())
                .putAllProperties(new TreeMap<>(resource.policy().properties()));
        for (SlotRuns.Run run : resource.slots().later()) {
            record.addLaterRuns(ResourceRecord.SlotRun.newBuilder()
                    .setFirstPartition(run.partition())
                    .setFirstSlot(run.slot()));
        }
        if (!resource.isComplete()) {
            record.setPlannedPartitions(resource.planned());
        }
        return record.build();
    }

    private static void writePartitions(MetadataImage image, Consumer<SnapshotChunk> out) {
        PartitionChangesRecord.Builder rows = PartitionChangesRecord.newBuilder();
        int previous = 0;
        for (PartitionState state : image.table.partitions()) {
            PartitionChanges.appendWhole(rows, state, previous);
            previous = state.slot();
            if (rows.getSlotDeltasCount() == PARTITIONS_PER_CHUNK) {
                out.accept(SnapshotChunk.newBuilder().setPartitions(rows).build());
                rows = PartitionChangesRecord.newBuilder();
                previous = 0;
            }
        }
        if (rows.getSlotDeltasCount() > 0) {
            out.accept(SnapshotChunk.newBuilder().setPartitions(rows).build());
        }
    }
}
