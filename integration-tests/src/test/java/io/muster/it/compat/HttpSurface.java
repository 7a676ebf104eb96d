package io.muster.it.compat;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The baseline lines of the HTTP routes. A node has no route table, so string literals of its sources are the candidates, and the running
 * node decides which of them are routes.
 */
final class HttpSurface {
    private static final String SOURCES = "broker-agent/src/main/java/io/muster/node";
    private static final Set<Integer> NO_ROUTE = Set.of(404, 405);
    private static final Pattern HEALTH_CHECK = Pattern.compile("(?m)^\\[.](\\S+)");

    private HttpSurface() {}

    static Set<String> of(SampleCluster cluster) throws IOException, InterruptedException {
        Set<String> paths = new TreeSet<>(Set.of("/"));
        Sources.find(SOURCES, "\"/?([a-z][a-z/-]*)\"").forEach(word -> paths.add("/" + word));
        Sources.find(SOURCES + "/status", "\"([a-z-]+)\"").forEach(word -> paths.add("/status/" + word));
        Set<String> lines = new TreeSet<>();
        for (String path : paths) {
            if (!NO_ROUTE.contains(status(cluster, "GET", path))) {
                lines.add("GET " + path);
                if (!NO_ROUTE.contains(status(cluster, "HEAD", path))) { // not a stream
                    lines.add("HEAD " + path);
                    addHealthChecks(cluster, path, lines);
                }
            }
        }
        for (String parameter : Sources.find(SOURCES + "/http", "\"([a-z]+)\"")) {
            if (status(cluster, "GET", "/routes?" + parameter + "=0") != 400) {
                lines.add("GET /routes?" + parameter);
            }
        }
        lines.addAll(statusApi(cluster));
        return lines;
    }

    /** "GET /status/api/CanStop" and the like. A malformed request shows that a method exists without running it. */
    static Set<String> statusApi(SampleCluster cluster) throws IOException, InterruptedException {
        Set<String> lines = new TreeSet<>();
        for (String name : Sources.find(SOURCES + "/status", "\"([A-Z][a-z]\\w+)\"")) {
            for (String method : List.of("GET", "POST")) {
                if (status(cluster, method, "/status/api/" + name + "?request=malformed") == 400) {
                    lines.add(method + " /status/api/" + name);
                }
            }
        }
        return lines;
    }

    private static void addHealthChecks(SampleCluster cluster, String path, Set<String> lines)
            throws IOException, InterruptedException {
        Matcher checks = HEALTH_CHECK.matcher(await().atMost(Nodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> cluster.body("GET", path + "?verbose"), body -> !body.contains("did not answer in time")));
        while (checks.find()) {
            lines.add("GET " + path + "?verbose");
            String check = checks.group(1);
            if (!NO_ROUTE.contains(status(cluster, "GET", path + "/" + check))) {
                lines.add("GET " + path + "/" + check);
            }
            if (cluster.body("GET", path + "?verbose&exclude=" + check).contains(check + " excluded")) {
                lines.add("GET " + path + "?exclude");
            }
        }
    }

    private static int status(SampleCluster cluster, String method, String path)
            throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = cluster.send(method, path, "*/*");
        response.body().close();
        return response.statusCode();
    }
}
