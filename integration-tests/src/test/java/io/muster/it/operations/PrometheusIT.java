package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What observers get of one failover: every shipped query in a real Prometheus, the JSON log, and a flight recording. */
@Tag("operations-3")
class PrometheusIT {
    @TempDir
    Path dir;

    private final HttpClient http = HttpClient.newHttpClient();
    private String api = "";
    private String jobMetrics = "";

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @Test
    void everyQueryFindsItsSeriesAndADeadVoterRaisesAlerts() throws Exception {
        Script.require("prometheus");
        Path rules = Distribution.home().resolve("prometheus/muster-alerts.yml");
        // With certificates, so that their alerts have series too.
        Map<String, String> settings =
                new HashMap<>(Certificates.issue(dir.resolve("certificates"), 3, NodeHosts.LOOPBACK)
                        .settings());
        settings.put("security.mode", "permissive");
        try (ProcessCluster cluster = ProcessCluster.start(dir, 3, 0, List.of(), settings);
                Muster _ = joinWithAJob(cluster)) {
            api = "127.0.0.1:" + cluster.freePort();
            Files.writeString(dir.resolve("prometheus.yml"), """
                    global: {scrape_interval: 2s, evaluation_interval: 2s}
                    rule_files: ['%s']
                    scrape_configs: [{job_name: muster, static_configs: [{targets: %s}, {targets: ['%s']}]}]
                    """.formatted(
                            rules,
                            cluster.nodes().stream()
                                    .map(node -> "'127.0.0.1:" + node.httpPort() + "'")
                                    .toList(),
                            jobMetrics));
            Process prometheus = Script.of(
                            dir,
                            "exec prometheus --config.file=prometheus.yml --storage.tsdb.path=series --web.listen-address="
                                    + api,
                            dir.resolve("prometheus.log"))
                    .start();
            try {
                cluster.create("orders", 20_000, 2); // enough for a garbage collection
                List<String> queries = dashboardQueries();
                queries.addAll(Script.found("expr: (.*)", Files.readString(rules)));
                assertThat(queries).hasSizeGreaterThan(55);
                for (String query : queries) {
                    // With 'bool' a comparison keeps its series, so an alert that can never fire is told from one that
                    // is quiet.
                    cluster.awaitThat(query, () -> hasSeries(query.replaceAll(" (>|<|<=|==) ", " $1 bool ")));
                }

                cluster.node(cluster.controllerId()).kill();
                for (String alert : List.of("VotersDown", "QuorumAtRisk", "NodeDown", "BrokersFenced")) {
                    cluster.awaitThat(alert, () -> hasSeries("ALERTS{alertname='Muster" + alert + "'}"));
                }
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    /** Only a broker that leads a job has the metrics of jobs. */
    private Muster joinWithAJob(ProcessCluster cluster) {
        jobMetrics = "127.0.0.1:" + cluster.freePort();
        return Muster.builder()
                .set("node.id", "4")
                .set("process.roles", "broker")
                .set("log.dir", dir.resolve("job-runner").toString())
                .set("listener", "127.0.0.1:" + cluster.freePort())
                .set("http.listener", jobMetrics)
                .set("controller.quorum.bootstrap.servers", cluster.bootstrap())
                .formatIfBlank(ProcessCluster.CLUSTER_ID)
                .shutdownHook(false)
                .singleton("report", Workloads.periodic(scheduler, Duration.ofSeconds(1), ownership -> {}))
                .join();
    }

    private static List<String> dashboardQueries() throws IOException {
        String dashboard = Files.readString(Distribution.home().resolve("grafana/muster-dashboard.json"));
        assertThat(Script.found("site:raw}/([^\"]+)", dashboard))
                .isNotEmpty()
                .allSatisfy(
                        page -> assertThat(Distribution.home().resolve("site").resolve(page))
                                .exists());
        return Script.found("\"expr\": (\".*\")", dashboard).stream()
                .map(json -> JsonParser.parseString(json)
                        .getAsString()
                        .replace("$job", "muster")
                        .replace("$__rate_interval", "1m"))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private boolean hasSeries(String query) throws InterruptedException {
        URI uri =
                URI.create("http://" + api + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        try {
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                    .body()
                    .contains("\"metric\"");
        } catch (IOException notListeningYet) {
            return false;
        }
    }

    @Test
    void aRequestIsInTheJsonLogAndAFailoverInTheFlightRecording() throws Exception {
        Path recording = dir.resolve("node.jfr");
        try (ProcessCluster cluster =
                ProcessCluster.prepare(dir, 1, 1, List.of(), Map.of("shutdown.timeout.ms", "1000"))) {
            NodeProcess node = cluster.node(1);
            node.startWith(Map.of(
                    "MUSTER_LOG_FORMAT", "json", "MUSTER_OPTS", "-XX:StartFlightRecording:filename=" + recording));
            cluster.awaitUnfenced(1);
            String at = " --bootstrap " + cluster.bootstrap() + "\n";
            assertThat(Script.run(
                            dir,
                            "muster resources create orders --partitions 4 --replicas 1 --request-id ticket-7" + at
                                    + "muster history" + at))
                    .contains("[request ticket-7]");
            cluster.node(2).start();
            cluster.awaitLeads(2);
            cluster.node(2).kill();
            cluster.awaitAllLedBy(1);
            node.stop();

            JsonObject line = JsonParser.parseString(
                            Script.found("(.*ticket-7.*)", node.output()).get(0))
                    .getAsJsonObject();
            assertThat(line.getAsJsonObject("mdc").keySet()).containsOnly("epoch", "offset", "actor", "request");
            assertThat(line.get("context").toString()).contains("\"node\":\"1\"");
        }
        assertThat(RecordingFile.readAllEvents(recording).stream()
                        .map(event -> event.getEventType().getName())
                        .distinct())
                .containsAll(Script.found(
                        "`(muster\\.[A-Z]\\w+)`",
                        Files.readString(Distribution.home().resolve("docs/observing.md"))));
    }
}
