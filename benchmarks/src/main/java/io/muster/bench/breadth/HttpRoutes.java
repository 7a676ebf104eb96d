package io.muster.bench.breadth;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.muster.config.NodeKeys;
import io.muster.rpc.v1.ListBrokersRequest;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Requests the routes that the documentation of {@code http.listener} names, and each query that the status page answers. */
final class HttpRoutes {
    private static final String API = "/status/api/";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    /** The answer of a check that fails, which is as much work. */
    private static final int UNAVAILABLE = 503;

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private HttpRoutes() {}

    static List<String> documented() {
        return Pattern.compile("`(/[a-z-]+)`")
                .matcher(NodeKeys.HTTP_LISTENER.meaning())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    static void time(LocalMembers cluster, Timings timings) throws IOException, InterruptedException {
        Map<String, String> queries = new LinkedHashMap<>();
        documented().forEach(path -> queries.put(path, ""));
        queries.put("/", "");
        queries.put(API + "ReadTimeline", "");
        for (MethodDescriptor method : ListBrokersRequest.getDescriptor()
                .getFile()
                .findServiceByName("AdminService")
                .getMethods()) {
            String json = method.getName().equals("Forecast")
                    ? "{\"suppositions\":[{\"lostBroker\":3}]}"
                    : JsonFormat.printer()
                            .print(Requests.fill(DynamicMessage.newBuilder(method.getInputType()), cluster));
            String query = "?request=" + URLEncoder.encode(json, StandardCharsets.UTF_8);
            if (get(cluster, API + method.getName() + query).statusCode() != NOT_FOUND) {
                queries.put(API + method.getName(), query);
            }
        }
        queries.forEach((path, query) -> timings.read("`GET " + path + "`", () -> {
            HttpResponse<String> response = get(cluster, path + query);
            if (response.statusCode() != OK && (response.statusCode() != UNAVAILABLE || path.startsWith(API))) {
                throw new IllegalStateException("Status " + response.statusCode() + ": " + response.body());
            }
        }));
    }

    private static HttpResponse<String> get(LocalMembers cluster, String target)
            throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://" + LocalMembers.HOST + ":" + cluster.member(1).httpPort() + target);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Accept", target.equals("/") ? "text/html" : "*/*")
                .timeout(LocalMembers.TIMEOUT)
                .build();
        return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
