package io.muster.controller.decide;

import io.muster.log.v1.OperationRecord;

/** Names operations in messages. Stateless. */
public final class OperationNames {
    private OperationNames() {}

    /** "drain of broker 4", "replacement of broker 3 by broker 7". */
    public static String of(OperationRecord operation) {
        String brokers = Sentences.brokers(operation.getBrokersList());
        return switch (operation.getKind()) {
            case DRAIN -> "drain of " + brokers;
            case DRAIN_LEADERS -> "leadership drain of " + brokers;
            case DECOMMISSION -> "decommission of " + brokers;
            case REMOVE -> "removal of " + brokers;
            case REPLACE_NOW -> "immediate replacement of " + brokers;
            case MAINTENANCE -> "maintenance of " + brokers;
            case REPLACE ->
                "replacement of " + brokers
                        + (operation.hasReplacement() ? " by broker " + operation.getReplacement() : "");
            case OPERATION_KIND_UNSPECIFIED, UNRECOGNIZED -> "operation on " + brokers;
        };
    }
}
