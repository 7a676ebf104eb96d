package io.muster.metadata.image.excerpt;

import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.Excerpt;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.RevocationList;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionChanges;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.roaringbitmap.PeekableIntIterator;

/**
 * Writes what one broker needs of one image, in pieces, each when it is asked for: only the image is kept meanwhile, however much
 * the broker has to read. Not thread-safe.
 */
public final class ExcerptWriter implements Iterator<Excerpt> {
    /** Partitions in one piece: about 100 kB of them. */
    public static final int PARTITIONS_PER_PIECE = 8192;
    /** Brokers, resources and checkpoints in one piece; the first two may have 16 kB of tags. */
    private static final int RECORD_BYTES_PER_PIECE = 1 << 20;

    private final MetadataImage image;
    private final int broker;
    private final ExcerptChanges changes;
    private final SnapshotHeader header;
    private final PeekableIntIterator slots;
    private final Iterator<Integer> brokers;
    private final long after;
    private boolean begun;

    private ExcerptWriter(MetadataImage image, int broker, ExcerptChanges changes, long after) {
        this.image = image;
        this.broker = broker;
        this.changes = changes;
        this.header = ImageWriter.header(image);
        this.slots = changes.slots.getIntIterator();
        this.brokers = changes.brokers.iterator();
        this.after = after;
    }

    /** The partitions of {@code broker}, and all brokers. */
    public static ExcerptWriter whole(MetadataImage image, int broker) {
        ExcerptChanges all = new ExcerptChanges(true);
        image.brokers().forEach(each -> all.brokers.add(each.id()));
        image.work(broker).addSlotsTo(all.slots);
        return of(all, 0, image, broker);
    }

    /** The present state of what may have changed since the excerpt at {@code after}. */
    static ExcerptWriter of(ExcerptChanges changes, long after, MetadataImage image, int broker) {
        return new ExcerptWriter(image, broker, changes, after);
    }

    @Override
    public boolean hasNext() {
        return !begun || brokers.hasNext() || slots.hasNext();
    }

    @Override
    public Excerpt next() {
        Excerpt.Builder piece =
                Excerpt.newBuilder().setHeader(header).setWhole(changes.whole).setAfterOffset(after);
        if (!begun) {
            begun = true;
            if (image.revocations() != changes.revocations) {
                piece.setRevocations(RevocationList.newBuilder()
                        .addAllRevocations(image.revocations().all()));
            }
            piece.addAllRemovedResources(changes.removedResources);
            for (long id : changes.alteredResources) {
                image.resource(id).filter(this::concerns).ifPresent(resource -> add(piece, resource));
            }
        }
        int bytes = brokers(piece);
        if (!brokers.hasNext()) {
            partitions(piece, bytes);
        }
        return piece.setLast(!hasNext()).build();
    }

    /** True if the broker has partitions of the resource, or has some to release. */
    private boolean concerns(Resource resource) {
        BrokerWork work = image.work(broker);
        return work.concerns(resource);
    }

    private int brokers(Excerpt.Builder piece) {
        int bytes = 0;
        while (brokers.hasNext() && bytes < RECORD_BYTES_PER_PIECE) {
            int id = brokers.next();
            Broker found = image.broker(id).orElse(null);
            if (found == null) {
                piece.addRemovedBrokers(id);
            } else {
                BrokerRecord record = found.toRecord();
                bytes += record.getSerializedSize();
                piece.addChunks(SnapshotChunk.newBuilder().setBroker(record));
            }
        }
        return bytes;
    }

    private void partitions(Excerpt.Builder piece, int recordBytes) {
        int bytes = recordBytes;
        Set<Long> resources = new HashSet<>();
        List<Suspect> suspects = new ArrayList<>();
        PartitionChangesRecord.Builder rows = PartitionChangesRecord.newBuilder();
        CheckpointsRecord.Builder checkpoints = CheckpointsRecord.newBuilder();
        int previous = 0;
        for (int n = 0; n < PARTITIONS_PER_PIECE && bytes < RECORD_BYTES_PER_PIECE && slots.hasNext(); n++) {
            int slot = slots.next();
            PartitionState state = image.isUsed(slot) ? image.partitionAt(slot) : null;
            if (state == null || !state.concerns(broker)) {
                piece.addRemovedSlots(slot);
                continue;
            }
            PartitionChanges.appendWhole(rows, state, previous);
            previous = slot;
            if (resources.add(state.resource().id())) {
                bytes += resource(piece, state);
            }
            image.suspect(slot).ifPresent(suspects::add);
            Checkpoint checkpoint = image.checkpoints().at(slot).orElse(null);
            // It arrives with the grant. Later saves are the broker's own, so they are not sent back.
            if (checkpoint != null && state.leader() == broker) {
                checkpoint.appendTo(checkpoints, slot);
                bytes += checkpoint.value().size();
            }
        }
        if (rows.getSlotDeltasCount() > 0) {
            piece.addChunks(SnapshotChunk.newBuilder().setPartitions(rows));
        }
        if (checkpoints.getSlotsCount() > 0) {
            piece.addChunks(SnapshotChunk.newBuilder().setCheckpoints(checkpoints));
        }
        for (Suspect suspect : suspects) {
            piece.addChunks(SnapshotChunk.newBuilder().setSuspect(suspect.toRecord()));
        }
    }

    /** Adds the resource as it is now: what a partition says of it may be older. */
    private int resource(Excerpt.Builder piece, PartitionState state) {
        return add(piece, image.resource(state.resource().id()).orElse(state.resource()));
    }

    private static int add(Excerpt.Builder piece, Resource resource) {
        ResourceRecord record = ImageWriter.record(resource);
        piece.addChunks(SnapshotChunk.newBuilder().setResource(record));
        return record.getSerializedSize();
    }
}
