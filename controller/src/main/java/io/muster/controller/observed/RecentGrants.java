package io.muster.controller.observed;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.PartitionState;
import java.util.function.Supplier;
import org.roaringbitmap.RoaringBitmap;

/** The partitions that this controller has granted, until their leaders have reported on them. Thread-safe. */
final class RecentGrants {
    private final long startOffset;
    private RoaringBitmap added = new RoaringBitmap();
    private RoaringBitmap pending = new RoaringBitmap();

    /** @param startOffset the first offset of this controller's term */
    RecentGrants(long startOffset) {
        this.startOffset = startOffset;
    }

    synchronized void add(Applied applied) {
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState after = change.after();
            if (after != null && after.leaderEpoch() == applied.offset()) {
                added.add(after.slot());
            }
        }
    }

    /** False if the broker's report may also lack grants of earlier controllers. */
    boolean covers(ObservedBroker broker) {
        return broker.report().offset() >= startOffset;
    }

    boolean isOfEarlierTerm(PartitionState partition) {
        return partition.leaderEpoch() < startOffset;
    }

    synchronized RoaringBitmap slots() {
        return RoaringBitmap.or(pending, added);
    }

    /** Forgets the reported grants. It observes after taking them, so the image has them all, and does not block the log's thread. */
    void prune(Supplier<Observation> observer) {
        RoaringBitmap checked;
        synchronized (this) {
            checked = slots();
            pending = checked;
            added = new RoaringBitmap();
        }
        Observation observation = observer.get();
        RoaringBitmap unreported = new RoaringBitmap();
        checked.forEach((int slot) -> {
            if (observation.image().isUsed(slot)) {
                PartitionState partition = observation.image().partitionAt(slot);
                BrokerReport report = observation.broker(partition.leader()).report();
                if (partition.leader() != PartitionState.NONE && partition.leaderEpoch() >= report.offset()) {
                    unreported.add(slot);
                }
            }
        });
        synchronized (this) {
            pending = unreported;
        }
    }
}
