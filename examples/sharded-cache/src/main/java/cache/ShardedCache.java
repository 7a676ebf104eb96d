package cache;

import com.sun.net.httpserver.HttpExchange;
import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.routes.Leader;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cache over HTTP whose entries are spread over the nodes. Each key belongs to one partition. The node that leads the
 * partition keeps its entries in memory and answers for them; every other node redirects there. When a node dies, its
 * entries are gone.
 */
final class ShardedCache implements Workload {
    static final String RESOURCE = "cache";

    /** The address of a node's cache among its endpoints. */
    static final String ENDPOINT = "http";

    private record Shard(Ownership ownership, Map<String, byte[]> entries) {}

    /** What this node leads, by partition number. */
    private final Map<Integer, Shard> shards = new ConcurrentHashMap<>();

    @Override
    public void lead(Ownership ownership) {
        shards.put(ownership.partition().number(), new Shard(ownership, new ConcurrentHashMap<>()));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        shards.remove(ownership.partition().number());
    }

    /** Answers {@code GET /key} and {@code PUT /key}. The status 503 tells the client to try again. */
    void answer(HttpExchange exchange, Muster muster) throws IOException {
        String key = exchange.getRequestURI().getPath();
        int partition = muster.routes().partitionOf(RESOURCE, key);
        Shard shard = shards.get(partition);
        if (shard == null) {
            redirect(
                    exchange,
                    muster.leaderOf(RESOURCE, partition).filter(leader -> leader.nodeId() != muster.nodeId()));
            return;
        }
        byte[] body = exchange.getRequestBody().readAllBytes();
        byte[] value;
        try {
            // Refused once another node may lead the partition: the entries here may be out of date then.
            value = shard.ownership().guard(() -> {
                if (exchange.getRequestMethod().equals("PUT")) {
                    shard.entries().put(key, body);
                }
                return shard.entries().get(key);
            });
        } catch (NotOwnerException e) {
            reply(exchange, 503, null);
            return;
        } catch (Exception e) {
            throw new IOException(e);
        }
        reply(exchange, value == null ? 404 : 200, value);
    }

    private static void redirect(HttpExchange exchange, Optional<Leader> leader) throws IOException {
        if (leader.isPresent()) {
            String address = leader.get().endpoints().get(ENDPOINT);
            exchange.getResponseHeaders().set("Location", "http://" + address + exchange.getRequestURI());
        }
        reply(exchange, leader.isPresent() ? 307 : 503, null);
    }

    private static void reply(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body == null || body.length == 0 ? -1 : body.length);
            if (body != null) {
                exchange.getResponseBody().write(body);
            }
        }
    }
}
