package io.muster.controller.placement.election;

import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * The {@linkplain Dormancy dormant} partitions of an image. Finding them asks every broker about every name without an owner. Listeners of the log
 * need the counts after each batch, also in a replay, so {@link #follow} checks only what the batch has changed. Not thread-safe.
 */
public final class DormantSlots {
    private final RoaringBitmap dormant = new RoaringBitmap();

    /** The dormant ones that lack a ready replica. */
    private final RoaringBitmap notReady = new RoaringBitmap();

    private MetadataImage image;

    public DormantSlots(MetadataImage image) {
        this.image = image;
        checkAll();
    }

    /** Continues with the image after this batch. Batches may be left out. */
    public void follow(Applied applied) {
        boolean isNext = applied.before() == image;
        image = applied.after();
        if (!isNext || mayAffectAll(applied)) {
            checkAll();
            return;
        }
        ImageDelta delta = applied.delta();
        for (ImageDelta.PartitionChange change : delta.partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (after == null && before != null) {
                forget(before.slot());
            }
        }
        for (ImageDelta.PartitionChange change : delta.partitions()) {
            PartitionState after = change.after();
            if (after != null && after.partition() == 0) {
                check(after.slot());
            }
        }
        delta.suspects().forEach(this::check);
        delta.altered().forEach(this::check);
        for (Record record : applied.batch().getRecordsList()) {
            if (record.hasCandidacy()) {
                image.resource(record.getCandidacy().getName()).ifPresent(this::check);
            }
        }
    }

    /** An entry changes its broker too, but only for one name. */
    private static boolean mayAffectAll(Applied applied) {
        List<Record> records = applied.batch().getRecordsList();
        return records.stream().anyMatch(Record::hasResourceSize)
                || (!applied.delta().brokers().isEmpty()
                        && !records.stream()
                                .allMatch(record -> record.hasCandidacy()
                                        || record.hasResource()
                                        || record.hasResourceRemoved()
                                        || record.hasPartitionChanges()));
    }

    private void checkAll() {
        dormant.clear();
        notReady.clear();
        image.sets().maybeDormant().forEach(this::check);
    }

    private void check(Resource resource) {
        image.partition(resource.id(), 0).ifPresent(state -> check(state.slot()));
    }

    private void check(int slot) {
        forget(slot);
        if (Dormancy.isDormant(image, image.partitionAt(slot))) {
            dormant.add(slot);
            if (image.sets().isNotReady(slot)) {
                notReady.add(slot);
            }
        }
    }

    private void forget(int slot) {
        dormant.remove(slot);
        notReady.remove(slot);
    }

    public MetadataImage image() {
        return image;
    }

    /** The partitions that are meant to have no leader: the dormant ones, and those of paused resources. */
    public int restingCount() {
        return image.pausedLeaderlessCount() + dormant.getCardinality();
    }

    /** The partitions that have no leader, although they are meant to. */
    public int awaitingLeaderCount() {
        return image.sets().leaderlessCount() - restingCount();
    }

    /** The partitions that lack a ready replica, without the dormant ones. */
    public int notReadyCount() {
        return image.sets().notReadyCount() - notReady.getCardinality();
    }
}
