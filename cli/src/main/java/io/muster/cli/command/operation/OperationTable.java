package io.muster.cli.command.operation;

import io.muster.cli.output.Facts;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.OperationInfo;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.stream.Collectors;

/** Prints operations. Stateless. */
public final class OperationTable {
    private OperationTable() {}

    public static void print(Collection<OperationInfo> operations, PrintWriter out) {
        new Table<OperationInfo>()
                .number("ID", OperationInfo::getId)
                .text("KIND", OperationInfo::getKind)
                .text("BROKERS", OperationTable::brokers)
                .text("STATE", OperationInfo::getState)
                .number("DONE", operation -> operation.getDone() + "/" + operation.getTotal())
                .number("LEFT", OperationTable::left)
                .text("BY", OperationInfo::getActor)
                .text("SINCE", operation -> Times.toTheSecond(operation.getStartedMs()))
                .wide("REASON", OperationInfo::getReason)
                .text("WAITS FOR", OperationInfo::getWaitsFor)
                .print(out, operations);
    }

    public static void print(OperationInfo operation, PrintWriter out) {
        new Facts()
                .add("Id", operation.getId())
                .add("Kind", operation.getKind())
                .add("Brokers", brokers(operation))
                .add("State", operation.getState())
                .add("Done", operation.getDone() + " of " + operation.getTotal())
                .add("Left", left(operation))
                .add("Reason", operation.getReason())
                .add("By", operation.getActor())
                .add("Started", Times.toTheSecond(operation.getStartedMs()))
                .add("Ended", operation.getEndedMs() == 0 ? "" : Times.toTheSecond(operation.getEndedMs()))
                .add("WaitsFor", operation.getWaitsFor())
                .print(out);
    }

    private static String brokers(OperationInfo operation) {
        String brokers =
                operation.getBrokersList().stream().map(String::valueOf).collect(Collectors.joining(","));
        return operation.hasReplacement() ? brokers + " by " + operation.getReplacement() : brokers;
    }

    /** How long it will still take, about; empty if that is not known or it has ended. */
    public static String left(OperationInfo operation) {
        boolean isKnown = operation.getState() == OperationState.RUNNING && operation.getLeftMs() >= 0;
        return isKnown ? Times.age(0, operation.getLeftMs()) : "";
    }
}
