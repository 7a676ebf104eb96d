package log;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts three brokers, writes, breaks a replication link, kills the leader, and verifies. Argument: a new directory
 * for their files.
 */
public final class Demo {
    private static final String TOPIC = "orders";
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path dir;
    private final String clusterId = UUID.randomUUID().toString();
    private final Map<Integer, Process> brokers = new ConcurrentHashMap<>();

    /** Three for each node: Muster's listener, its quorum listener, and the broker's own port. */
    private final List<Integer> ports = freePorts(3 * NODES.size());

    /** The follower whose fetches are dropped; 0 for none. */
    private volatile int cutOff;

    private Demo(Path dir) throws IOException {
        this.dir = dir;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> brokers.values().forEach(Process::destroyForcibly)));
    }

    public static void main(String[] args) throws Exception {
        System.exit(new Demo(Path.of(args[0])).run() ? 0 : 1);
    }

    private boolean run() throws Exception {
        System.out.println("Starting three brokers; their logs and data are in " + dir);
        for (int node : NODES) {
            start(node);
        }
        String bootstrap = Stream.of(1, 2, 3).map(node -> address(node, 0)).collect(Collectors.joining(","));
        try (MusterAdmin admin = MusterAdmin.connect(bootstrap, TIMEOUT);
                MusterClient cluster = MusterClient.connect(bootstrap, TIMEOUT)) {
            Answers.await(admin.ensureResource(
                    TOPIC, ResourceSpec.of(1, 3).replicated(2).servedWithoutQuorum()));
            Client client = new Client(cluster, TOPIC);
            await("three ready replicas", () -> client.ready(0).size() == 3);
            Verifier writes = new Verifier(cluster, TOPIC, 8, 10);
            write(writes, client, "All is well");

            int leader = cluster.leaderOf(TOPIC, 0).orElseThrow().nodeId();
            int follower = leader % 3 + 1;
            System.out.println("The replication link of broker " + follower + " breaks.");
            cutOff = follower;
            await("the eviction", () -> !client.ready(0).containsKey(follower));
            write(writes, client, "The leader has evicted it");

            System.out.println("The leader, broker " + leader + ", is killed, and the link is repaired.");
            brokers.get(leader).destroyForcibly().waitFor();
            await("a new leader", () -> !client.ready(0).containsKey(leader));
            cutOff = 0;
            write(writes, client, "Broker " + follower + " has caught up with the new leader");
            return writes.verify();
        }
    }

    private static void write(Verifier writes, Client client, String news) throws Exception {
        int goal = writes.count() + 300;
        await("acknowledged writes", () -> writes.count() >= goal);
        System.out.printf(
                "  %s: ready set %s, %d messages acknowledged.%n", news, client.ready(0).keySet(), writes.count());
    }

    private void start(int node) throws IOException {
        Path data = Files.createDirectories(dir.resolve("data-" + node));
        Path config = Files.writeString(dir.resolve("node-" + node + ".properties"), """
                node.id=%d
                process.roles=controller,broker
                listener=%s
                quorum.listener=%s
                controller.quorum.voters=1@%s,2@%s,3@%s
                controller.quorum.bootstrap.servers=%s,%s,%s
                log.dir=%s
                """.formatted(
                        node,
                        address(node, 0),
                        address(node, 1),
                        address(1, 1),
                        address(2, 1),
                        address(3, 1),
                        address(1, 0),
                        address(2, 0),
                        address(3, 0),
                        dir.resolve("muster-" + node)));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        brokers.put(
                node,
                new ProcessBuilder(
                                java,
                                "-Xmx256m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-Dcluster.id=" + clusterId,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Broker.class.getName(),
                                config.toString(),
                                data.toString(),
                                "" + port(node, 2),
                                relayTo(address(node, 2)))
                        .redirectErrorStream(true)
                        .redirectOutput(dir.resolve("node-" + node + ".log").toFile())
                        .start());
    }

    /** Followers reach each broker through a relay, which can drop the fetches of one of them. Returns its address. */
    private String relayTo(String broker) throws IOException {
        return Wire.serve(0, fetch -> {
            if (fetch.get(2).startsWith(cutOff + ":")) {
                throw new IOException("the link is broken");
            }
            try (Wire wire = Wire.connect(broker)) {
                return wire.call(fetch.toArray());
            }
        });
    }

    private int port(int node, int use) {
        return ports.get(3 * (node - 1) + use);
    }

    private String address(int node, int use) {
        return "127.0.0.1:" + port(node, use);
    }

    /** Below the range of outgoing connections, which could take a port before its broker has started. */
    private static List<Integer> freePorts(int count) {
        List<Integer> free = new ArrayList<>();
        for (int port = 7800; free.size() < count; port++) {
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                free.add(probe.getLocalPort());
            } catch (IOException inUse) {
                // Try the next.
            }
        }
        return free;
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException, TimeoutException {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNs > 0) {
                throw new TimeoutException("Timed out waiting for " + what + "; see the brokers' logs.");
            }
            Thread.sleep(20);
        }
    }
}
