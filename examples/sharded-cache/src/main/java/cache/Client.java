package cache;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/**
 * Gets 100 entries from the cache, and puts those that are not there. It knows nothing of partitions: it asks one node and
 * follows redirects. Argument: the port of the node, or of the router.
 */
public final class Client {
    private static final int ENTRIES = 100;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final HttpClient http =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.ALWAYS).build();
    private final String node;

    private Client(String node) {
        this.node = node;
    }

    public static void main(String[] args) throws Exception {
        Client client = new Client("http://127.0.0.1:" + args[0]);
        int missed = 0;
        for (int i = 0; i < ENTRIES; i++) {
            if (client.send("/key" + i, HttpRequest.newBuilder().GET()) == 404) {
                client.send("/key" + i, HttpRequest.newBuilder().PUT(BodyPublishers.ofString("value " + i)));
                missed++;
            }
        }
        System.out.println("Asked " + client.node + " for " + ENTRIES + " entries; " + missed + " were not cached.");
    }

    /** Sends a request until a node answers it: when a node has died, nobody leads its partitions for a moment. */
    private int send(String key, HttpRequest.Builder request) throws Exception {
        request.uri(URI.create(node + key)).timeout(Duration.ofSeconds(5));
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            String problem;
            try {
                int status =
                        http.send(request.build(), BodyHandlers.discarding()).statusCode();
                if (status != 503) {
                    return status;
                }
                problem = "its partition has no leader";
            } catch (IOException e) {
                problem = e.toString();
            }
            if (System.nanoTime() > end) {
                throw new IOException("No answer for " + key + ": " + problem);
            }
            Thread.sleep(50);
        }
    }
}
