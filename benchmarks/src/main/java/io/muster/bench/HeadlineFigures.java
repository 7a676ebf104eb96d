package io.muster.bench;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How long partitions are unserved in {@code muster demo}, for each kind of fault. */
public final class HeadlineFigures {
    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("kill -9 of a broker", List.of()),
            new Scenario("kill -9 of the controller's node", List.of("--kill", "controller")),
            new Scenario("silent death of a broker (network cut)", List.of("--fault", "partition")));

    private HeadlineFigures() {}

    private record Scenario(String name, List<String> options) {
        boolean isKill() {
            return !options.contains("--fault");
        }
    }

    /** Arguments: the {@code muster} command and the number of runs of each kind. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path muster = Path.of(args[0]);
        int runs = Integer.parseInt(args[1]);
        Table.header("fault", "command", "served again, ms", "token-fenced, ms");
        for (Scenario scenario : SCENARIOS) {
            List<JsonObject> reports = new ArrayList<>();
            for (int run = 0; run < runs; run++) {
                reports.add(DemoRun.report(muster, scenario.options()));
            }
            Table.row(
                    scenario.name(),
                    command(scenario.options()),
                    spread(reports, "lastServedMs"),
                    scenario.isKill() ? spread(reports, "tokenFencedServedMs") : "");
        }
        // One run is enough: the figure is already the maximum over hundreds of hand-overs.
        List<String> restart = List.of("--fault", "restart");
        Table.row(
                "rolling restart: longest gap of any partition",
                command(restart),
                Table.format("%,.0f", figure(DemoRun.report(muster, restart), "longestGapMs")),
                "");
    }

    private static String spread(List<JsonObject> reports, String name) {
        return Table.spread(
                reports.stream().mapToDouble(report -> figure(report, name)).toArray());
    }

    private static double figure(JsonObject report, String name) {
        JsonElement value = report.get(name);
        if (value == null || value.isJsonNull()) {
            throw new IllegalStateException("The demo reported no " + name + ": " + report);
        }
        if (report.get("overlaps").getAsLong() > 0) {
            throw new IllegalStateException("A partition had two owners at once: " + report);
        }
        return value.getAsDouble();
    }

    private static String command(List<String> options) {
        return "`" + ("bin/muster demo " + String.join(" ", options)).strip() + "`";
    }
}
