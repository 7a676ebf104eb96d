package router;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.client.MusterClient;
import io.muster.routes.Leader;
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
import java.util.Optional;
import java.util.concurrent.Executors;

/**
 * Forwards each request to the node that leads its partition, so clients need to know nothing of nodes. It is no member of the
 * cluster. Arguments: its port, and the nodes to ask first, "host:port,host:port".
 */
public final class Router {
    private static final String RESOURCE = "store";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newHttpClient();
    private final MusterClient cluster;

    private Router(MusterClient cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
        Router router = new Router(MusterClient.start(args[1]));
        server.createContext("/", router::answer);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            long end = System.nanoTime() + PATIENCE.toNanos();
            Optional<HttpResponse<byte[]>> answer = Optional.empty();
            while (answer.isEmpty() && System.nanoTime() < end) {
                answer = forward(exchange.getRequestMethod(), exchange.getRequestURI(), body);
                Thread.sleep(answer.isEmpty() ? 20 : 0);
            }
            byte[] content = answer.map(HttpResponse::body).orElse(new byte[0]);
            exchange.sendResponseHeaders(answer.map(HttpResponse::statusCode).orElse(503), content.length);
            exchange.getResponseBody().write(content);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends the request to the leader of its partition.
     *
     * @return empty if there is none now and the request may be sent again
     * @throws IOException if a PUT has got no answer: it may still be carried out, even after a later one
     */
    private Optional<HttpResponse<byte[]>> forward(String method, URI uri, byte[] body)
            throws IOException, InterruptedException {
        Optional<Leader> leader = leaderOf(uri.getPath());
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + leader.get().endpoints().get("http") + uri))
                .method(method, BodyPublishers.ofByteArray(body))
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            return Optional.of(http.send(request, BodyHandlers.ofByteArray()))
                    .filter(answer -> answer.statusCode() != 307 && answer.statusCode() != 503); // no longer the leader
        } catch (IOException e) {
            if (method.equals("GET") || e instanceof ConnectException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Reads memory, and never waits. */
    private Optional<Leader> leaderOf(String name) {
        return cluster.leaderOf(RESOURCE, cluster.routes().partitionOf(RESOURCE, name));
    }
}
