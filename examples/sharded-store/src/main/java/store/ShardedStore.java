package store;

import com.sun.net.httpserver.HttpExchange;
import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.routes.Leader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Answers {@code GET /name} and {@code PUT /name} for the partitions that this node leads; others are redirected. */
final class ShardedStore implements Workload {
    static final String RESOURCE = "store";
    static final int PARTITIONS = 6;

    private final String node;
    private final List<Shard> shards;

    /** What this node leads, by partition number. */
    private final Map<Integer, Ownership> led = new ConcurrentHashMap<>();

    ShardedStore(String node, Database database) {
        this.node = node;
        shards = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new Shard(partition, database))
                .toList();
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        int partition = ownership.partition().number();
        try {
            shards.get(partition).claim(ownership.epoch(), ownership::isValid);
        } catch (SQLTimeoutException e) {
            throw new RetryLater(Duration.ofMillis(500), "a transaction of the last owner is still open");
        }
        led.put(partition, ownership);
        say("I lead partition " + partition + " now, with epoch " + ownership.epoch());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.remove(ownership.partition().number());
        say("I no longer lead partition " + ownership.partition().number());
    }

    void answer(HttpExchange request, Muster muster) throws IOException {
        String name = request.getRequestURI().getPath();
        int partition = muster.routes().partitionOf(RESOURCE, name);
        Ownership ownership = led.get(partition);
        if (ownership == null) {
            Optional<Leader> leader = muster.leaderOf(RESOURCE, partition);
            redirect(request, leader.filter(other -> other.nodeId() != muster.nodeId()));
            return;
        }
        Shard shard = shards.get(partition);
        try {
            if (request.getRequestMethod().equals("PUT")) {
                String content = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                shard.write(ownership.epoch(), name, content); // the database checks the epoch
                reply(request, 200, "node " + node + " has written " + name + " = " + content);
            } else {
                // The memory of this node checks nothing, so the lease has to be valid. Wait a little if it is not.
                ownership.awaitValid(Duration.ofSeconds(2));
                String content = ownership.guard(() -> shard.read(ownership.epoch(), name));
                reply(request, content == null ? 404 : 200, "node " + node + " has read " + name + " = " + content);
            }
        } catch (NotOwnerException | SQLException e) {
            say("refused " + request.getRequestMethod() + " " + name + ": " + e.getMessage());
            reply(request, 503, "node " + node + " was refused: " + e.getMessage());
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** Sends the client to the leader; while there is none, the client has to try again. */
    private static void redirect(HttpExchange request, Optional<Leader> leader) throws IOException {
        if (leader.isPresent()) {
            String address = leader.get().endpoints().get("http");
            request.getResponseHeaders().set("Location", "http://" + address + request.getRequestURI());
        }
        reply(request, leader.isPresent() ? 307 : 503, leader.isPresent() ? "" : "no leader yet, try again");
    }

    private static void reply(HttpExchange request, int status, String text) throws IOException {
        try (request) {
            byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
            request.sendResponseHeaders(status, bytes.length);
            request.getResponseBody().write(bytes);
        }
    }

    private void say(String text) {
        System.out.println("Node " + node + ": " + text);
    }
}
