package io.muster.controller.decide.handover;

import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;

/**
 * The last lease of a broker's process is over, by the clocks of the failure detector. No image shows that, so a decision that
 * rests on it is handed this value, and checks by {@link #holdsIn} that no renewal can have come in between.
 *
 * @param broker node id
 * @param epoch broker epoch of the process; -1 if the failure detector knows no such broker
 * @param isWithheld the failure detector renews nothing, whatever state the broker is in, until it is told to; and it is not told
 *     to before this decision is made. Otherwise nothing is renewed because the broker is fenced
 * @param grantedBefore unless it is withheld, the broker's ownerships all had leader epochs below this offset. A later one shows that it
 *     was unfenced in between, even if it is fenced again
 * @param withdrawal the offset of the withdrawal under which the voters' promises have ended; empty if the controller renews leases
 */
public record ExpiredLease(int broker, long epoch, boolean isWithheld, long grantedBefore, OptionalLong withdrawal) {
    /** A lease that the controller has renewed. */
    public ExpiredLease(int broker, long epoch, boolean isWithheld, long grantedBefore) {
        this(broker, epoch, isWithheld, grantedBefore, OptionalLong.empty());
    }

    /** For a broker that is fenced in {@code image}, and is known by other means to own nothing. */
    public static ExpiredLease of(Broker fenced, MetadataImage image) {
        return new ExpiredLease(
                fenced.id(),
                fenced.epoch(),
                false,
                image.nextOffset(),
                image.leases().withdrawal(fenced));
    }

    /** For the pieces after one that began a fence in {@code image}. The failure detector stops withholding leases when that commits. */
    public ExpiredLease afterFenceIn(MetadataImage image) {
        return new ExpiredLease(broker, epoch, false, image.nextOffset(), withdrawal);
    }

    /**
     * Whether the lease is over for certain when this image is the newest: not if the broker is unfenced meanwhile, be it by a batch
     * that is still under way, and not for another process than the one that was looked at.
     */
    public boolean holdsIn(MetadataImage image) {
        Broker now = image.broker(broker).orElse(null);
        if (now == null) {
            return true;
        }
        if (image.leases().areRenewedByMajority()) {
            return now.epoch() == epoch
                    && withdrawal.isPresent()
                    && withdrawal.equals(image.leases().withdrawal(now));
        }
        return now.epoch() == epoch && (isWithheld || (!now.isLive() && !hasLaterGrant(image)));
    }

    private boolean hasLaterGrant(MetadataImage image) {
        BrokerWork work = image.work(broker);
        return hasLaterGrant(image, work.releasing()) || (work.leaders() > 0 && hasLaterGrant(image, work.iterator()));
    }

    private boolean hasLaterGrant(MetadataImage image, PrimitiveIterator.OfInt slots) {
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            if ((state.leader() == broker || state.releasing() == broker) && state.leaderEpoch() >= grantedBefore) {
                return true;
            }
        }
        return false;
    }
}
