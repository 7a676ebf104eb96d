package io.muster.metadata.image.broker;

import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.CordonRecord;

/**
 * What operators have ordered for a broker; it survives restarts.
 *
 * @param isCordoned it keeps what it has and gets nothing new
 * @param isCordonedByItself the broker's own process asked for that cordon
 * @param traits what counts instead of its config; fields that are not set are as configured
 */
public record BrokerOrders(boolean isCordoned, boolean isCordonedByItself, BrokerTraitsRecord traits) {
    public static final BrokerOrders NONE = new BrokerOrders(false, false, BrokerTraitsRecord.getDefaultInstance());

    public BrokerOrders withCordon(CordonRecord cordon) {
        return new BrokerOrders(cordon.getCordoned(), cordon.getByBroker(), traits);
    }

    public BrokerOrders withTraits(BrokerTraitsRecord ordered) {
        return new BrokerOrders(isCordoned, isCordonedByItself, ordered);
    }
}
