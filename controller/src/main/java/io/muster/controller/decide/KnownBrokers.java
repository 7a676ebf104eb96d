package io.muster.controller.decide;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;

/** Finds the broker that a request means, or refuses it. Stateless. */
public final class KnownBrokers {
    private KnownBrokers() {}

    /**
     * The broker at the epoch that its message carries.
     *
     * @throws MusterException STALE_EPOCH if the message comes from another incarnation than the registered one
     */
    public static Broker current(MetadataImage image, int id, long epoch) {
        Broker broker = image.broker(id).orElse(null);
        if (broker == null) {
            throw new MusterException(
                    ErrorCode.STALE_EPOCH, "Broker " + id + " is not registered; it has to register first.");
        }
        if (broker.epoch() != epoch) {
            throw new MusterException(
                    ErrorCode.STALE_EPOCH,
                    "Broker " + id + " uses epoch " + epoch + " but is registered with epoch " + broker.epoch()
                            + "; a newer process replaced it, or it has to register again.");
        }
        return broker;
    }

    /**
     * A broker that an operator names.
     *
     * @throws MusterException NOT_FOUND with what to do
     */
    public static Broker named(MetadataImage image, int id) {
        return image.broker(id)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND, "There is no broker " + id + "; 'muster brokers list' shows all."));
    }
}
