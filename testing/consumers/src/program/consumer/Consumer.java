package consumer;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A program that somebody else wrote and that embeds Muster: it brings libraries of its own, forms a cluster of one node, is
 * given a partition and serves it. Ends with 0 if all of that worked. Argument: a directory of its own, which does not exist yet.
 */
public final class Consumer {
    private Consumer() {}

    public static void main(String[] args) throws Exception {
        String command = System.getProperty("muster.command");
        Path directory = Path.of(args[0]);
        Files.createDirectories(directory);
        int rpc;
        int quorum;
        int http;
        // Open together, so that the ports differ.
        try (ServerSocket first = anyPort(); ServerSocket second = anyPort(); ServerSocket third = anyPort()) {
            rpc = first.getLocalPort();
            quorum = second.getLocalPort();
            http = third.getLocalPort();
        }
        Path config = directory.resolve("n1.properties");
        Files.write(
                config,
                List.of(
                        "node.id=1",
                        "process.roles=controller,broker",
                        "controller.quorum.voters=1@127.0.0.1:" + quorum,
                        "quorum.listener=127.0.0.1:" + quorum,
                        "listener=127.0.0.1:" + rpc,
                        "http.listener=127.0.0.1:" + http,
                        "log.dir=" + directory.resolve("data")));
        run(command, "storage", "format", "-c", config.toString(), "--cluster-id", "c0ffee00-0000-4000-8000-000000000001");

        CountDownLatch served = new CountDownLatch(1);
        Workload workload = new Workload() {
            @Override
            public void lead(Ownership ownership) throws Exception {
                ownership.guard(() -> {
                    served.countDown();
                    return ownership.epoch();
                });
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
        try (Muster muster = Muster.builder(config).handles("orders").join(workload)) {
            check(muster.awaitUnfenced(Duration.ofMinutes(2)), "unfenced");
            run(command, "resources", "create", "orders", "--partitions", "1", "--replicas", "1", "--bootstrap",
                    "127.0.0.1:" + rpc);
            check(served.await(2, TimeUnit.MINUTES), "served");
            check(muster.leaderOf("orders", 0).isPresent(), "has a leader");
        }
        System.out.println("consumer: done");
        Others.use();
        System.exit(0);
    }

    private static void check(boolean holds, String what) {
        if (!holds) {
            System.out.println("consumer: not " + what);
            System.exit(1);
        }
        System.out.println("consumer: " + what);
    }

    private static ServerSocket anyPort() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static void run(String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("MUSTER_"));
        check(builder.start().waitFor() == 0, "run: " + String.join(" ", command));
    }
}
