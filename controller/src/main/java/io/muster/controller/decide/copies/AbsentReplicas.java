package io.muster.controller.decide.copies;

import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;

/** Decides when the election after an unclean stop goes on without replicas that are down. Stateless. */
final class AbsentReplicas {
    /** A replica that was not ready may still have flushed writes that the others have lost. */
    private static final long GRACE_MS = 30_000;

    /** The brokers of one outage are fenced one by one, so the first leaves the ready set although it has missed no write. */
    private static final long SAME_OUTAGE_MS = 10_000;

    private static final long SAME_OUTAGE_GRACE_MS = 300_000;

    private AbsentReplicas() {}

    /**
     * True if broker {@code id} was not among the last ready and eligible replicas of a partition, and has had time
     * to return. One of those would have registered after an unclean stop, later than the last write.
     *
     * @param returnedId one of the last ready replicas, which has returned after an unclean stop
     * @param writtenEpoch the leader epoch of the newest reported write
     */
    static boolean maySkip(
            MetadataImage image, PartitionState state, int id, int returnedId, long writtenEpoch, long clockMs) {
        Broker absent = image.broker(id).orElse(null);
        Broker returned = image.broker(returnedId).orElse(null);
        if (absent == null || returned == null || !absent.isFenced()) {
            return false;
        }
        if (DataIds.hasStoppedUncleanly(absent.dataId())
                && absent.epoch() > Math.min(writtenEpoch, state.leaderEpoch())) {
            return false;
        }
        long fencedMs = absent.absence().stateSinceMs();
        long graceMs = fencedMs >= returned.losses().lastMs() - SAME_OUTAGE_MS ? SAME_OUTAGE_GRACE_MS : GRACE_MS;
        return clockMs - Math.max(fencedMs, returned.absence().stateSinceMs()) >= graceMs;
    }
}
