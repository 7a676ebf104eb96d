package io.muster.controller.decide.operation;

import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;

/**
 * A decommission that a broker requests for itself. Unlike an operator's, it ends only after the process has stopped, and the broker is
 * forgotten, not removed: its directory can join again. A restart cancels it, like any {@link OwnDrain}. Stateless.
 */
public final class OwnLeave {
    private OwnLeave() {}

    public static boolean is(OperationRecord operation) {
        return operation.getKind() == OperationKind.DECOMMISSION && operation.getByBroker();
    }
}
