package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.Batch;
import io.muster.log.v1.Excerpt;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.SlotOwners;

/**
 * Makes the next image of a follower that gets excerpts, from the pieces of one excerpt in the order in which {@link
 * io.muster.metadata.image.excerpt.ExcerptWriter} wrote them. Not thread-safe.
 */
public final class ExcerptLoader {
    private final MetadataImage before;
    private final ImageEditor editor;
    private final SlotOwners owners = new SlotOwners();
    private SnapshotHeader header = SnapshotHeader.getDefaultInstance();

    /**
     * @param image the follower's image
     * @param first the first piece
     * @throws InvariantViolation if the piece says only what has changed, and the image is not the excerpt before it
     */
    public ExcerptLoader(MetadataImage image, Excerpt first) {
        this.before = first.getWhole() ? MetadataImage.EMPTY_EXCERPT : image;
        check(before.isExcerpt(), "an excerpt delta does not apply to a full image");
        check(
                first.getWhole() || first.getAfterOffset() == before.nextOffset(),
                "a delta from offset %d does not apply to an excerpt at %d",
                first.getAfterOffset(),
                before.nextOffset());
        this.editor = new ImageEditor(before);
        if (first.getWhole()) {
            editor.cluster(first.getHeader().getClusterId());
        }
    }

    /** @throws InvariantViolation if the piece contradicts what came before */
    public void add(Excerpt piece) {
        header = piece.getHeader();
        editor.restoreIds(header);
        editor.formatLevel(header.getFormatLevel());
        editor.partitions.reserve(header.getTableSize());
        if (piece.hasRevocations()) {
            editor.revoke(Revocations.of(piece.getRevocations().getRevocationsList()));
        }
        piece.getRemovedSlotsList().forEach(this::removePartition);
        for (long resource : piece.getRemovedResourcesList()) {
            before.resource(resource).ifPresent(editor::forgetResource);
        }
        for (int broker : piece.getRemovedBrokersList()) {
            before.broker(broker).ifPresent(known -> editor.brokers.forget(known.id()));
        }
        piece.getChunksList().forEach(this::add);
    }

    private void add(SnapshotChunk chunk) {
        switch (chunk.getContentCase()) {
            case BROKER -> editor.brokers.put(Broker.restored(chunk.getBroker()));
            case RESOURCE -> owners.add(editor.follow(chunk.getResource()));
            case PARTITIONS -> partitions(chunk.getPartitions());
            case SUSPECT -> editor.suspect(chunk.getSuspect());
            case CHECKPOINTS -> editor.partitions.checkpoints(chunk.getCheckpoints(), 0);
            case REQUEST, CONTENT_NOT_SET ->
                throw new InvariantViolation(
                        "an excerpt contains a chunk that this version does not know; upgrade this node");
        }
    }

    private void partitions(PartitionChangesRecord record) {
        ChangeColumns columns = new ChangeColumns(record);
        while (columns.next()) {
            Resource owner = owners.of(columns.slot());
            if (owner == null) {
                throw new InvariantViolation("an excerpt has no resource for slot " + columns.slot());
            }
            put(columns.whole(owner));
        }
    }

    private void put(PartitionState state) {
        PartitionState old = editor.partitions.find(state.slot());
        if (old != null && old.resource().id() == state.resource().id()) {
            editor.clearSuspicion(state.slot());
            editor.partitions.clearCheckpoint(state.slot());
            editor.partitions.replace(old, state);
        } else {
            removePartition(state.slot());
            editor.partitions.insert(state);
        }
    }

    private void removePartition(int slot) {
        if (editor.partitions.find(slot) != null) {
            editor.clearSuspicion(slot);
            editor.partitions.remove(slot);
        }
    }

    /** The next image, after the last piece. Its batch has the offset and the epoch of the newest one, and no records. */
    public Applied finish() {
        MetadataImage after = editor.build(
                header.getNextOffset(), header.getControllerEpoch(), header.getTimestampMs(), header.getClockMs());
        Batch newest = Batch.newBuilder()
                .setBaseOffset(header.getNextOffset() - 1)
                .setControllerEpoch(header.getControllerEpoch())
                .setTimestampMs(header.getTimestampMs())
                .setClockMs(header.getClockMs())
                .build();
        return new Applied(newest, before, after, editor.delta());
    }
}
