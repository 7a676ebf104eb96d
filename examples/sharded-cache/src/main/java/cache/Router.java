package cache;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.client.MusterClient;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.routes.NotExecutedException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.Executors;

/**
 * Forwards each request to the node that leads its partition, so clients need to know nothing of nodes. It is no member of the
 * cluster. Arguments: its port, and the nodes to ask first, "host:port,host:port".
 */
public final class Router {
    private static final String RESOURCE = "cache";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private Router() {}

    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        MusterClient cluster = MusterClient.start(args[1]);
        server.createContext("/", exchange -> answer(exchange, cluster));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private static void answer(HttpExchange exchange, MusterClient cluster) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String key = exchange.getRequestURI().getPath();
            try {
                HttpResponse<byte[]> response = cluster.callLeader(
                        RESOURCE, key, PATIENCE, (leader, partition) -> forward(leader, exchange, body));
                exchange.sendResponseHeaders(response.statusCode(), response.body().length);
                exchange.getResponseBody().write(response.body());
            } catch (MusterException noLeader) {
                exchange.sendResponseHeaders(503, -1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @throws IOException if a PUT got no response: it may still be executed, even after a later one */
    private static HttpResponse<byte[]> forward(Leader leader, HttpExchange exchange, byte[] body)
            throws IOException, InterruptedException {
        String address = leader.endpoints().get("http");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body))
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            HttpResponse<byte[]> response = HTTP.send(request, BodyHandlers.ofByteArray());
            if (response.statusCode() == 307 || response.statusCode() == 503) {
                throw new NotExecutedException("it does not serve the partition");
            }
            return response;
        } catch (IOException e) {
            if (request.method().equals("GET") || e instanceof ConnectException) {
                throw new NotExecutedException(e.toString());
            }
            throw e;
        }
    }
}
