package io.muster.controller.placement.rules;

import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;

/** What operators have planned for a broker: the sum of its cordon and of the operation that it takes part in. */
public enum BrokerUse {
    /** It gets and gives work as is best for all. */
    OPEN,
    /** It keeps what it has and gets nothing new. */
    CORDONED,
    /** It keeps its replicas, and leads only what nobody else can lead. */
    MAINTENANCE,
    /** It gives away all that it has. */
    LEAVING;

    public static BrokerUse of(MetadataImage image, Broker broker) {
        return image.operations()
                .openOn(broker.id())
                .map(operation -> in(operation, broker))
                .orElse(without(broker));
    }

    /** While it takes part in no operation. */
    private static BrokerUse without(Broker broker) {
        return broker.isCordoned() ? CORDONED : OPEN;
    }

    private static BrokerUse in(OperationRecord operation, Broker broker) {
        if (operation.getState() == OperationState.PAUSED
                || (operation.hasReplacement() && operation.getReplacement() == broker.id())) {
            return CORDONED;
        }
        return switch (operation.getKind()) {
            case DRAIN_LEADERS, MAINTENANCE -> MAINTENANCE;
            // Its replicas are given to one broker; what that one cannot take is then given to all.
            case REPLACE -> operation.hasReplacement() ? CORDONED : LEAVING;
            case DRAIN, DECOMMISSION, REMOVE -> LEAVING;
            case REPLACE_NOW -> without(broker); // it is dead, and when it is back it is as before
            case OPERATION_KIND_UNSPECIFIED, UNRECOGNIZED -> OPEN;
        };
    }
}
