package io.muster.bench.cluster;

import io.muster.bench.BenchmarkProcesses;
import io.muster.bench.Quiet;
import io.muster.bench.Table;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.PortBlock;
import io.muster.metadata.storage.FileTree;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.testkit.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The failover of three JVMs with default flags, which embed Muster and take time to lead a partition. Not thread-safe. */
public final class EmbeddedFailover implements AutoCloseable {
    private static final List<Integer> NODES = BrokerCluster.VOTERS;
    private static final int PARTITIONS = 300;

    /** The listener's default port is this far below the quorum's. */
    private static final int QUORUM_PORTS = 10;

    /** Lets the JIT compiler of a restarted node finish, and the controller verify its address. */
    private static final long SETTLE_MS = 8_000;

    private final Path directory = Files.createTempDirectory("muster-benchmark");
    private final BenchmarkProcesses launcher = new BenchmarkProcesses(directory, BrokerCluster.TIMEOUT);
    private final PortBlock ports = PortBlock.claim(new Random());
    private final MusterAdmin admin = MusterAdmin.connect(eachNode(this::address), BrokerCluster.TIMEOUT);
    private final Map<Integer, BrokerJvm> running = new TreeMap<>();
    private final Path distribution;
    private final String leadMs;

    private EmbeddedFailover(Path distribution, String leadMs) throws IOException {
        this.distribution = distribution;
        this.leadMs = leadMs;
    }

    /** Arguments: the distribution, the number of runs, and the duration of {@code lead} in milliseconds. */
    public static void main(String[] args) throws Exception {
        Quiet.logs();
        int runs = Integer.parseInt(args[1]);
        EmbeddedFailover cluster = new EmbeddedFailover(Path.of(args[0]), args[2]);
        try (cluster) {
            for (int node : NODES) {
                cluster.start(node);
            }
            cluster.running.values().forEach(BrokerJvm::awaitUnfenced);
            Answers.await(cluster.admin.ensureResource("work", ResourceSpec.of(PARTITIONS, 2)));
            Table.header("fault", "served again, ms");
            Table.row("kill -9 of a broker", cluster.measure(runs, "KILL", false));
            Table.row("kill -9 of the controller's node", cluster.measure(runs, "KILL", true));
            Table.row("silent death of a broker (SIGSTOP)", cluster.measure(runs, "STOP", false));
        }
        FileTree.delete(cluster.directory); // after a failure, the error points to the logs
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.port(port);
    }

    private static String eachNode(IntFunction<String> text) {
        return NODES.stream().map(text::apply).collect(Collectors.joining(","));
    }

    private void start(int node) throws IOException {
        Path config = Files.write(
                directory.resolve(node + ".properties"),
                List.of(
                        "cluster.name=benchmark",
                        "node.id=" + node,
                        "controller.quorum.voters=" + eachNode(id -> id + "@" + address(QUORUM_PORTS + id)),
                        "log.dir=" + directory.resolve("data" + node)));
        List<String> command = Members.command(distribution, List.of("-Dlead.ms=" + leadMs), List.of(config));
        running.put(node, new BrokerJvm(new LineProcess(command, launcher.log(node))));
    }

    private String measure(int runs, String signal, boolean hitsController) throws Exception {
        double[] servedMs = new double[runs];
        for (int run = 0; run < runs; run++) {
            launcher.await(
                    "even leaders",
                    () -> running.values().stream()
                            .allMatch(jvm -> jvm.valid().cardinality() == PARTITIONS / NODES.size()));
            Thread.sleep(SETTLE_MS);
            int controller = Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                    .getLeaderId();
            int victim = hitsController ? controller : controller % NODES.size() + 1;
            try (LineProcess process =
                    Objects.requireNonNull(running.remove(victim)).process()) {
                List<BrokerJvm> survivors = List.copyOf(running.values());
                long beganNs = System.nanoTime();
                Shell.run("kill -" + signal + " " + process.handle().pid());
                launcher.await("a failover", () -> BrokerJvm.valid(survivors).cardinality() == PARTITIONS);
                servedMs[run] = (System.nanoTime() - beganNs) / 1e6;
            }
            start(victim);
            Objects.requireNonNull(running.get(victim)).awaitUnfenced();
        }
        return Table.spread(servedMs);
    }

    @Override
    public void close() {
        admin.close();
        running.values().forEach(jvm -> jvm.process().close());
        ports.close();
    }
}
