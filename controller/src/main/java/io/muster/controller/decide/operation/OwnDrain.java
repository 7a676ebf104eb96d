package io.muster.controller.decide.operation;

import io.muster.log.v1.CordonRecord;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells a broker's own drain or cordon from an operator's.  Stateless. */
public final class OwnDrain {
    private OwnDrain() {}

    /**
     * True for a decommission that a broker requests for itself. Unlike an operator's, it ends only after the process has stopped, and the
     * broker is forgotten, not removed: its directory can join again. A restart cancels it, like a drain.
     */
    public static boolean isLeave(OperationRecord operation) {
        return operation.getKind() == OperationKind.DECOMMISSION && operation.getByBroker();
    }

    static Record cordon(int broker, boolean cordoned, boolean byBroker) {
        return Record.newBuilder()
                .setCordon(CordonRecord.newBuilder()
                        .setBrokerId(broker)
                        .setCordoned(cordoned)
                        .setByBroker(cordoned && byBroker))
                .build();
    }

    /** The record that cancels the broker's own operation, if it has one. */
    static Optional<Record> cancellation(MetadataImage image, int broker) {
        return image.operations()
                .openOn(broker)
                .filter(OperationRecord::getByBroker)
                .map(own -> Record.newBuilder()
                        .setOperation(own.toBuilder().setState(OperationState.CANCELLED))
                        .build());
    }

    /** The records that end the drain and the cordon that the broker's last process asked for. */
    public static List<Record> end(MetadataImage image, int broker) {
        List<Record> records = new ArrayList<>();
        cancellation(image, broker).ifPresent(records::add);
        if (image.broker(broker).filter(Broker::isCordonedByItself).isPresent()) {
            records.add(cordon(broker, false, false));
        }
        return records;
    }
}
