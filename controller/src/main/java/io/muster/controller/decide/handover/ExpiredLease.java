package io.muster.controller.decide.handover;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.OptionalLong;

/**
 * The last lease of a broker's process is over, according to the voters' reports. No image shows that, so a decision that
 * rests on it is handed this value, and checks by {@link #holdsIn} that no renewal can have come in between.
 *
 * @param broker node id
 * @param epoch broker epoch of the process; -1 if the failure detector knows no such broker
 * @param withdrawal the offset of the withdrawal under which the voters' promises have ended; empty if there is none
 */
public record ExpiredLease(int broker, long epoch, OptionalLong withdrawal) {

    /** For a broker that is fenced in {@code image}, and is known by other means to own nothing. */
    public static ExpiredLease of(Broker fenced, MetadataImage image) {
        return new ExpiredLease(fenced.id(), fenced.epoch(), image.leases().withdrawal(fenced));
    }

    /**
     * Whether the lease is over for certain when this image is the newest: not if the withdrawal has ended meanwhile, be it by a batch
     * that is still under way, and not for another process than the one that was looked at.
     */
    public boolean holdsIn(MetadataImage image) {
        Broker now = image.broker(broker).orElse(null);
        if (now == null) {
            return true;
        }
        return now.epoch() == epoch
                && withdrawal.isPresent()
                && withdrawal.equals(image.leases().withdrawal(now));
    }
}
