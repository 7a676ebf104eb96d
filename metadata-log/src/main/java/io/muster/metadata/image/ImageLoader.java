package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.SlotOwners;

/**
 * Builds an image from the pieces of a snapshot, in the order in which {@link ImageWriter} wrote them. Not thread-safe.
 */
public final class ImageLoader {
    private final SnapshotHeader header;
    private final ImageEditor editor = new ImageEditor(MetadataImage.EMPTY);
    private final SlotOwners owners = new SlotOwners();

    public ImageLoader(SnapshotHeader header) {
        this.header = header;
        if (!header.getClusterId().isEmpty()) {
            editor.cluster(header.getClusterId());
        }
        editor.restoreIds(header);
        editor.restore(new Switches(header.getFencingLiftedUntilMs(), header.getBalancePausedUntilMs()));
        editor.longestSessionTimeout(header.getLongestSessionTimeoutMs());
        editor.formatLevel(header.getFormatLevel());
        editor.partitions.reserve(header.getTableSize());
    }

    /** @throws InvariantViolation if the piece contradicts what came before */
    public void add(SnapshotChunk chunk) {
        switch (chunk.getContentCase()) {
            case BROKER -> broker(Broker.restored(chunk.getBroker()));
            case RESOURCE ->
                owners.add(editor.addResource(
                        chunk.getResource(), chunk.getResource().getResourceId()));
            case PARTITIONS -> partitions(chunk.getPartitions());
            case REQUEST ->
                editor.request(chunk.getRequest(), chunk.getRequest().getOffset());
            case SUSPECT -> editor.suspect(chunk.getSuspect());
            case PIN -> editor.partitions.pin(chunk.getPin());
            case PARTITION_LOAD -> editor.partitions.load(chunk.getPartitionLoad());
            case CHECKPOINTS -> editor.partitions.checkpoints(chunk.getCheckpoints(), 0);
            case OPERATION -> editor.restore(chunk.getOperation());
            case SETTING -> editor.restore(chunk.getSetting());
            case REVOCATION -> editor.restore(chunk.getRevocation());
            case LEASES -> editor.restore(chunk.getLeases());
            case REMOVED_BROKER -> editor.brokers.restore(RemovedBroker.of(chunk.getRemovedBroker()));
            case CONTENT_NOT_SET ->
                throw new InvariantViolation(
                        "the snapshot contains a chunk that this version does not know; upgrade this node before it reads it");
        }
    }

    private void broker(Broker broker) {
        editor.brokers.put(broker);
        editor.partitions.outdateReports(broker.id(), header.getNextOffset() - 1);
    }

    private void partitions(PartitionChangesRecord record) {
        ChangeColumns columns = new ChangeColumns(record);
        while (columns.next()) {
            Resource owner = owners.of(columns.slot());
            if (owner == null) {
                throw new InvariantViolation("snapshot: slot " + columns.slot() + " belongs to no resource");
            }
            editor.partitions.insert(columns.whole(owner));
        }
    }

    /** @throws InvariantViolation if pieces are missing */
    public MetadataImage finish() {
        long clockMs = header.getClockMs() == 0 ? header.getTimestampMs() : header.getClockMs();
        MetadataImage image =
                editor.build(header.getNextOffset(), header.getControllerEpoch(), header.getTimestampMs(), clockMs);
        check(
                image.brokerCount() == header.getBrokers()
                        && image.resourceCount() == header.getResources()
                        && image.partitionCount() == header.getPartitions(),
                "snapshot at offset %d lacks brokers, resources or partitions that its header counts",
                header.getNextOffset());
        return image;
    }
}
