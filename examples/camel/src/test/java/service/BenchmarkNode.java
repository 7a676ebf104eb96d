package service;

import io.muster.KeyedWorkload;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.camel.MusterClusterService;
import io.muster.client.ResourceSpec;
import java.nio.file.Path;
import java.time.Duration;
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

    private static void say(long number) {
        IO.println("= " + number);
    }
}
