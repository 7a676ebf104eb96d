package io.muster.cli.command.restart;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.muster.cli.output.Table;
import io.muster.client.restart.RestartPlan;
import io.muster.net.HostPort;
import io.muster.rpc.v1.BrokerInfo;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints the plan of a rolling restart. Stateless. */
final class RestartTable {
    private RestartTable() {}

    private record Row(int batch, BrokerInfo broker, String quorum) {}

    static void print(RestartPlan plan, PrintWriter out) {
        List<Row> rows = rows(plan);
        if (rows.isEmpty()) {
            out.println("There is no broker to restart.");
            return;
        }
        new Table<Row>()
                .number("BATCH", Row::batch)
                .number("ID", row -> row.broker().getId())
                .text("HOST", row -> host(row.broker()))
                .text("RACK", row -> row.broker().getRack())
                .text("QUORUM", Row::quorum)
                .number("LEADS", row -> row.broker().getLeaders())
                .print(out, rows);
        out.println();
        out.println("Leaderships to hand over: " + plan.leaderships());
        plan.problems().forEach(problem -> out.println("Cannot start: " + problem));
    }

    static JsonObject json(RestartPlan plan) {
        JsonArray batches = new JsonArray();
        plan.batches().forEach(batch -> batches.add(new JsonArray()));
        for (Row row : rows(plan)) {
            JsonObject broker = new JsonObject();
            broker.addProperty("id", row.broker().getId());
            broker.addProperty("host", host(row.broker()));
            broker.addProperty("rack", row.broker().getRack());
            broker.addProperty("quorum", row.quorum());
            broker.addProperty("leaders", row.broker().getLeaders());
            batches.get(row.batch() - 1).getAsJsonArray().add(broker);
        }
        JsonArray problems = new JsonArray();
        plan.problems().forEach(problems::add);
        JsonObject json = new JsonObject();
        json.add("batches", batches);
        json.add("problems", problems);
        return json;
    }

    private static List<Row> rows(RestartPlan plan) {
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < plan.batches().size(); i++) {
            for (BrokerInfo broker : plan.batches().get(i)) {
                boolean leads = broker.getId() == plan.controller();
                rows.add(new Row(i + 1, broker, leads ? "leader" : broker.getVoter() ? "voter" : ""));
            }
        }
        return rows;
    }

    /** Empty if the broker has not said where it is. */
    static String host(BrokerInfo broker) {
        return broker.getEndpoint().isEmpty()
                ? ""
                : HostPort.parse(broker.getEndpoint()).host();
    }
}
