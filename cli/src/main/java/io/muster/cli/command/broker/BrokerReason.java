package io.muster.cli.command.broker;

import io.muster.controller.decide.Sentences;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.OperationInfo;
import java.util.List;
import java.util.Set;

/** Why a broker is in its state, including the reason that an operator gave for its operation. Stateless. */
final class BrokerReason {
    /** These leave a broker cordoned when they are done. */
    private static final Set<OperationKind> DRAINS = Set.of(OperationKind.DRAIN, OperationKind.DRAIN_LEADERS);

    private BrokerReason() {}

    /** @param operations oldest first */
    static String of(BrokerInfo broker, List<OperationInfo> operations) {
        String given = "";
        for (OperationInfo operation : operations) {
            if (broker.hasOperation() ? operation.getId() == broker.getOperation() : hasDrained(operation, broker)) {
                given = operation.getReason();
            }
        }
        if (given.isEmpty()) {
            return broker.getReason();
        }
        // The broker may have been uncordoned and cordoned again since a finished drain.
        return Sentences.join(broker.hasOperation() ? given : "last drain: " + given, broker.getReason());
    }

    private static boolean hasDrained(OperationInfo operation, BrokerInfo broker) {
        return broker.getCordoned()
                && operation.getState() == OperationState.DONE
                && DRAINS.contains(operation.getKind())
                && operation.getBrokersList().contains(broker.getId());
    }
}
