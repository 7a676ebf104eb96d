package io.muster.cli.command;

import io.muster.cli.output.Json;
import io.muster.cli.output.Table;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.BrokerLoad;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.ReplicaMove;
import io.muster.rpc.v1.Supposition;
import io.muster.text.Lengths;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;

/** Prints what would happen. Stateless. */
public final class ForecastPrinter {
    /** The first line of every dry run. */
    static final String HEADING = "Nothing was changed. Expected result:";

    /** More are for programs. */
    private static final int MOVES_SHOWN = 20;

    private ForecastPrinter() {}

    public static ForecastReply ask(MusterAdmin admin, Supposition supposed) {
        return Answers.await(admin.forecast(
                ForecastRequest.newBuilder().addSuppositions(supposed).build()));
    }

    public static void print(ForecastReply forecast, boolean asJson, PrintWriter out) {
        if (asJson) {
            out.println(Json.of(forecast));
        } else {
            print(forecast, out);
        }
        out.flush();
    }

    public static void print(ForecastReply forecast, PrintWriter out) {
        out.println(HEADING);
        out.println();
        printMoves(forecast, out);
        new Table<BrokerLoad>()
                .number("BROKER", BrokerLoad::getId)
                .number("HOLDS NOW", BrokerLoad::getReplicasBefore)
                .number("THEN", BrokerLoad::getReplicasAfter)
                .number("LEADS NOW", BrokerLoad::getLeadersBefore)
                .number("THEN", BrokerLoad::getLeadersAfter)
                .print(out, forecast.getBrokersList());
        printLines(forecast.getProblemsList(), out);
        printLines(forecast.getNotesList(), out);
    }

    private static void printLines(List<String> sentences, PrintWriter out) {
        if (!sentences.isEmpty()) {
            out.println();
            sentences.forEach(out::println);
        }
    }

    private static void printMoves(ForecastReply forecast, PrintWriter out) {
        List<ReplicaMove> shown = forecast.getMovesList().subList(0, Math.min(MOVES_SHOWN, forecast.getMovesCount()));
        if (!shown.isEmpty()) {
            new Table<ReplicaMove>()
                    .text("PARTITION", move -> move.getResource() + "/" + move.getPartition())
                    .number("FROM", move -> PartitionPrinter.node(move.getFrom()))
                    .number("TO", move -> PartitionPrinter.node(move.getTo()))
                    .print(out, shown);
            int more = forecast.getMoveCount() - shown.size();
            if (more > 0) {
                out.println("and " + more + " more ('-o json' lists the first 1,000)");
            }
            out.println();
        }
        out.println("Replicas that move: " + forecast.getMoveCount() + ", at least " + forecast.getLeastMoves()
                + " for this result. At most " + forecast.getMovesAtOnce() + " move at once.");
        if (forecast.getReplacementDelayMs() > 0) {
            out.println("Replicas of a lost broker move once it has been down for "
                    + Lengths.words(Duration.ofMillis(forecast.getReplacementDelayMs())) + ".");
        }
        out.println("Leader changes: " + forecast.getLeaderChanges() + ".");
        out.println();
    }
}
