package cache;

import com.sun.net.httpserver.HttpServer;
import io.muster.Muster;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.Executors;

/** One node of the cache; it runs until it is told to end. Arguments: its config file, and the port of its HTTP server. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[1])), 0);
        ShardedCache cache = new ShardedCache();
        // The endpoints are what other nodes are told about this one: here, where to send a client.
        try (Muster muster = Muster.builder(Path.of(args[0]))
                .set("broker.endpoints", ShardedCache.ENDPOINT + "=127.0.0.1:" + args[1])
                // A lease that expires for a moment must not empty the cache.
                .set("broker.lease.grace.ms", "30000")
                .handles(ShardedCache.RESOURCE)
                .join(cache)) {
            server.createContext("/", exchange -> cache.answer(exchange, muster));
            server.setExecutor(Executors.newFixedThreadPool(8));
            server.start();
            muster.awaitExit();
        }
    }
}
