package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The baseline lines of the JSON that a running node serves over HTTP. */
final class HttpJson {
    private static final String EVENTS = "text/event-stream";
    private static final String DATA = "data: ";

    private HttpJson() {}

    static Set<String> of(SampleCluster cluster) throws IOException, InterruptedException {
        Set<String> lines = new TreeSet<>(JsonSurface.of("GET /routes", cluster.body("GET", "/routes")));
        for (String path : List.of("/routes", "/status/events")) {
            try (Stream<String> events = cluster.send("GET", path, EVENTS).body()) {
                String first =
                        events.filter(line -> line.startsWith(DATA)).findFirst().orElseThrow();
                lines.addAll(JsonSurface.of("GET " + path + " " + EVENTS, first.substring(DATA.length())));
            }
        }
        String operation = SampleCluster.operationId(cluster.startMaintenance());
        for (String route : HttpSurface.statusApi(cluster)) {
            List<String> words = Splitter.on(' ').splitToList(route);
            String request = request(route.substring(route.lastIndexOf('/') + 1), operation);
            String reply = cluster.body(
                    words.get(0), words.get(1) + "?request=" + URLEncoder.encode(request, StandardCharsets.UTF_8));
            assertThat(reply).as("%s needs a valid request in HttpJson", route).startsWith("{");
            lines.addAll(JsonSurface.ofMessage(route, reply));
        }
        return lines;
    }

    private static String request(String method, String operation) {
        return switch (method) {
            case "CanStop" -> "{brokers: [2]}";
            case "Forecast" -> "{suppositions: [{lostBroker: 2}]}";
            case "ExplainBroker", "SetBrokerCordon" -> "{id: 2}";
            case "ExplainPartition", "ReleasePartition" -> "{resource: 'orders', partition: 0}";
            case "ChangeOperation" -> "{id: " + operation + ", action: 'CANCEL'}";
            case "Drain" -> "{brokers: [2], asFarAsPossible: true, options: {dryRun: true}}";
            case "PauseBalance" -> "{durationMs: 3600000}";
            default -> "{}";
        };
    }
}
