package service;

import io.muster.Candidacy;
import io.muster.KeyedWorkload;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.camel.MusterClusterService;
import io.muster.client.ResourceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.cluster.CamelClusterService;
import org.apache.camel.component.zookeeper.cluster.ZooKeeperClusterService;
import org.apache.camel.impl.DefaultCamelContext;

/** One process of {@link Benchmark}. Its arguments are the work and its parameter. It prints lines that begin with "= ". */
final class BenchmarkNode {
    private static final int NAMES_AT_ONCE = 100;
    /** A member may enter 600 elections a minute. */
    private static final long BATCH_MS = 11_000;

    private BenchmarkNode() {}

    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "zookeeper" -> route(zooKeeper(args[1]), () -> {});
            case "muster" -> {
                Muster muster =
                        Muster.builder(Path.of(args[1])).shutdownHook(false).join();
                route(new MusterClusterService(muster), muster);
            }
            case "keys" -> keys(Muster.builder(Path.of(args[1])), Integer.parseInt(args[2]));
            case "names" -> names(Muster.builder(Path.of(args[1])).join(), Integer.parseInt(args[2]));
            default -> throw new IllegalArgumentException(args[0]);
        }
        Thread.currentThread().join();
    }

    private static CamelClusterService zooKeeper(String servers) {
        ZooKeeperClusterService service = new ZooKeeperClusterService();
        service.setId("node-" + ProcessHandle.current().pid());
        service.setNodes(servers);
        service.setBasePath("/camel");
        service.setSessionTimeout(Benchmark.SESSION_MS);
        service.setConnectTimeout(Benchmark.SESSION_MS);
        return service;
    }

    /** Prints the time of each exchange. */
    private static void route(CamelClusterService service, AutoCloseable member) throws Exception {
        CamelContext camel = new DefaultCamelContext();
        camel.addService(service);
        RouteBuilder.addRoutes(
                camel,
                routes ->
                        routes.from("master:ticks:timer:tick?period=10&delay=0").process(_ -> say(System.nanoTime())));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try (member) {
                camel.stop();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }));
        camel.start();
        say(0);
    }

    /** Prints how many keys have had a step under a valid ownership. */
    private static void keys(Muster.Builder member, int count) throws InterruptedException {
        Map<Ownership, Map<String, Boolean>> stepped = new ConcurrentHashMap<>();
        KeyedWorkload work = Workloads.perKey(
                Duration.ofMinutes(10),
                (key, ownership) -> stepped.computeIfAbsent(ownership, _ -> new ConcurrentHashMap<>())
                        .put(key, true));
        work.setKeys(IntStream.range(0, count).mapToObj(n -> "customer-" + n).toList());
        member.resource("customers", ResourceSpec.of(48, 1)).join(work);
        while (true) {
            stepped.keySet().removeIf(ownership -> !ownership.isValid());
            say(stepped.values().stream().mapToInt(Map::size).sum());
            Thread.sleep(10);
        }
    }

    /** Wins and leaves that many elections, and prints how many it has left. */
    private static void names(Muster muster, int count) throws InterruptedException {
        say(0);
        for (int done = 0; done < count; ) {
            long nextMs = System.currentTimeMillis() + BATCH_MS;
            List<Candidacy> batch = IntStream.range(done, Math.min(done + NAMES_AT_ONCE, count))
                    .mapToObj(n -> muster.enter("tenant-" + muster.nodeId() + "-" + n))
                    .toList();
            for (Candidacy name : batch) {
                name.awaitOwnership(Duration.ofMinutes(2)).orElseThrow();
            }
            batch.forEach(Candidacy::close);
            done += batch.size();
            say(done);
            Thread.sleep(Math.max(0, nextMs - System.currentTimeMillis()));
        }
    }

    private static void say(long number) {
        IO.println("= " + number);
    }
}
