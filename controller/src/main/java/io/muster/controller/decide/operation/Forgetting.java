package io.muster.controller.decide.operation;

import io.muster.log.v1.BrokerRemovedRecord;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;

/** Which brokers the controller forgets. Unlike a removed broker, a forgotten one may register again. Stateless. */
public final class Forgetting {
    private Forgetting() {}

    /**
     * True if the broker is forgotten once it is down and empty: because it leaves, or after a delay.
     *
     * @param afterMs {@code broker.forget.after.ms}
     */
    public static boolean appliesTo(MetadataImage image, Broker broker, long afterMs) {
        return !hasOrders(broker)
                && image.operations().openOn(broker.id()).map(OwnDrain::isLeave).orElse(afterMs > 0);
    }

    /** True if forgetting the broker would undo an operator's fence, cordon or overrides. */
    public static boolean hasOrders(Broker broker) {
        BrokerTraitsRecord traits = broker.orderedTraits();
        return broker.isFencedByOperator()
                || broker.isCordonedByOperator()
                || traits.hasRack()
                || traits.hasTags()
                || traits.hasCapacity();
    }

    public static Record record(Broker broker) {
        return Record.newBuilder()
                .setBrokerRemoved(BrokerRemovedRecord.newBuilder()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(broker.epoch())
                        .setForgotten(true))
                .build();
    }
}
