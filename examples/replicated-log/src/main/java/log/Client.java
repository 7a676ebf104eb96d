package log;

import io.muster.routes.Replica;
import io.muster.routes.RouteSource;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The producer and the consumer of one topic. It retries for a minute, so a message may be stored twice. For one
 * thread.
 */
final class Client implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long RETRY_MS = 10;

    /** Where an acknowledged message is. */
    record Stored(int partition, long offset) {}

    private final RouteSource cluster;
    private final String topic;
    private final Map<String, Wire> connections = new HashMap<>();

    Client(RouteSource cluster, String topic) {
        this.cluster = cluster;
        this.topic = topic;
    }

    /** Sends a message to the leader of its key's partition, and waits until it is acknowledged. */
    Stored produce(String key, String message) throws IOException, InterruptedException {
        int partition = cluster.routes().partitionOf(topic, key);
        if (partition < 0) {
            throw new IOException("There is no topic " + topic + ".");
        }
        List<String> reply = call(() -> leaderOf(partition), "PRODUCE", topic + "/" + partition, message);
        return new Stored(partition, Long.parseLong(reply.get(1)));
    }

    /**
     * Reads some acknowledged messages from {@code offset} on, from any ready replica. A follower knows of them
     * after its next fetch.
     */
    List<String> consume(int partition, long offset) throws IOException, InterruptedException {
        List<String> reply = call(() -> anyReady(partition), "CONSUME", topic + "/" + partition, offset);
        return reply.subList(1, reply.size());
    }

    private Optional<String> leaderOf(int partition) {
        return cluster.leaderOf(topic, partition)
                .map(leader -> leader.endpoints().get("client"));
    }

    /** The address of each ready replica, by node id. */
    Map<Integer, String> ready(int partition) {
        Map<Integer, String> addresses = new TreeMap<>();
        for (Replica replica : cluster.routes().replicasOf(topic, partition)) {
            if (replica.isReady()) {
                addresses.put(replica.nodeId(), replica.member().endpoints().get("client"));
            }
        }
        return addresses;
    }

    private Optional<String> anyReady(int partition) {
        List<String> ready = List.copyOf(ready(partition).values());
        return ready.isEmpty()
                ? Optional.empty()
                : Optional.of(ready.get(ThreadLocalRandom.current().nextInt(ready.size())));
    }

    private List<String> call(Supplier<Optional<String>> route, Object... request)
            throws IOException, InterruptedException {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            String address = route.get().orElse("");
            try {
                if (address.isEmpty()) {
                    throw new IOException("no broker serves " + request[1]);
                } else if (!connections.containsKey(address)) {
                    connections.put(address, Wire.connect(address));
                }
                return connections.get(address).call(request);
            } catch (IOException e) {
                Optional.ofNullable(connections.remove(address)).ifPresent(Wire::close);
                if (System.nanoTime() - endNs > 0) {
                    throw e;
                }
                Thread.sleep(RETRY_MS);
            }
        }
    }

    @Override
    public void close() {
        connections.values().forEach(Wire::close);
    }
}
