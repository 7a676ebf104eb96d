package io.muster.controller.decide.operation;

import io.muster.controller.placement.BrokerIndex;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;

/**
 * A decommission that a broker requests for itself. Unlike an operator's, it ends only after the process has stopped, and the broker is
 * forgotten, not removed: its directory can join again. A restart cancels it, like any {@link OwnDrain}. Stateless.
 */
public final class OwnLeave {
    private OwnLeave() {}

    public static boolean is(OperationRecord operation) {
        return operation.getKind() == OperationKind.DECOMMISSION && operation.getByBroker();
    }

    /** The replicas of the broker that are not moving, and that no running broker can take. */
    static int staying(MetadataImage image, BrokerIndex brokers, int broker) {
        return (int) image.work(broker)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .filter(state -> !state.isMoving()
                        && !state.isHandingOver()
                        && brokers.destinations(state).findAny().isEmpty())
                .count();
    }
}
