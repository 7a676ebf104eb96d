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
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The failover of three JVMs with default flags, which embed Muster and take time to lead a partition. Not thread-safe. */
public final class EmbeddedFailover implements AutoCloseable {
    private static final List<Integer> NODES = BrokerCluster.VOTERS;
    private static final int PARTITIONS = Members.SECOND_OFFSET;
    static final ResourceSpec SPEC = ResourceSpec.of(PARTITIONS, 2);

    /** The listener's default port is this far below the quorum's. */
    private static final int QUORUM_PORTS = 10;

    /** The heartbeat interval. A fault must not always hit the same phase of it. */
    private static final int PHASE_MS = 500;

    /** Lets the JIT compiler of a restarted node finish, and the controller verify its address. */
    static final long SETTLE_MS = 8_000;

    private final Path directory = Files.createTempDirectory("muster-benchmark");
    private final BenchmarkProcesses launcher = new BenchmarkProcesses(directory, BrokerCluster.TIMEOUT);
    private final PortBlock ports = PortBlock.claim(new Random());
    private final MusterAdmin admin = MusterAdmin.connect(eachNode(this::address), BrokerCluster.TIMEOUT);
    private final Map<Integer, BrokerJvm> running = new TreeMap<>();
    private final Path distribution;
    private final String leadMs;
    private int resources;

    EmbeddedFailover(Path distribution, String leadMs) throws IOException {
        this.distribution = distribution;
        this.leadMs = leadMs;
    }

    /** Arguments: the distribution, the number of runs, and the duration of {@code lead} in milliseconds. */
    public static void main(String[] args) throws Exception {
        Quiet.logs();
        int runs = Integer.parseInt(args[1]);
        EmbeddedFailover cluster = new EmbeddedFailover(Path.of(args[0]), args[2]);
        try (cluster) {
            cluster.form(SPEC);
            Table.header("fault", "served again, ms", "token-fenced, ms");
            cluster.printRow("silent death of a broker (SIGSTOP)", runs, "STOP", false);
            // After a kill the two resources move at different times, so their calls of lead do not compete.
            cluster.create(Members.SECOND_RESOURCE, SPEC.tokenFenced());
            cluster.printRow("kill -9 of a broker", runs, "KILL", false);
            cluster.printRow("kill -9 of the controller's node", runs, "KILL", true);
        }
        cluster.deleteFiles();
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

    /** Starts the nodes, and creates the resource "work". */
    void form(ResourceSpec spec) throws IOException {
        for (int node : NODES) {
            start(node);
        }
        running.values().forEach(BrokerJvm::awaitUnfenced);
        create("work", spec);
    }

    void create(String name, ResourceSpec spec) {
        Answers.await(admin.ensureResource(name, spec));
        resources++;
    }

    void printRow(String title, int runs, String signal, boolean hitsController) throws Exception {
        double[][] servedMs = new double[resources][runs];
        for (int run = 0; run < runs; run++) {
            awaitEvenLeaders();
            Thread.sleep(SETTLE_MS + ThreadLocalRandom.current().nextInt(PHASE_MS));
            double[] times = failOver(signal, hitsController);
            for (int resource = 0; resource < resources; resource++) {
                servedMs[resource][run] = times[resource];
            }
        }
        Table.row(title, Table.spread(servedMs[0]), resources > 1 ? Table.spread(servedMs[1]) : "");
    }

    void awaitEvenLeaders() {
        launcher.await(
                "even leaders",
                () -> running.values().stream()
                        .allMatch(jvm -> jvm.valid().cardinality() == resources * PARTITIONS / NODES.size()));
    }

    /** Ends a node and starts it again. Returns, for each resource, the milliseconds until the others have served its partitions. */
    double[] failOver(String signal, boolean hitsController) throws Exception {
        int victim = hitsController ? controller() : follower();
        double[] servedMs = new double[resources];
        try (LineProcess process =
                Objects.requireNonNull(running.remove(victim)).process()) {
            List<BrokerJvm> survivors = jvms();
            long beganNs = System.nanoTime();
            Shell.run("kill -" + signal + " " + process.handle().pid());
            for (int resource = resources - 1; resource >= 0; resource--) { // the second one moves first
                int first = resource * PARTITIONS;
                launcher.await(
                        "a failover", () -> BrokerJvm.valid(survivors).nextClearBit(first) >= first + PARTITIONS);
                servedMs[resource] = (System.nanoTime() - beganNs) / 1e6;
            }
        }
        start(victim);
        jvm(victim).awaitUnfenced();
        return servedMs;
    }

    private int controller() {
        return Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderId();
    }

    int follower() {
        return controller() % NODES.size() + 1;
    }

    BrokerJvm jvm(int node) {
        return Objects.requireNonNull(running.get(node));
    }

    List<BrokerJvm> jvms() {
        return List.copyOf(running.values());
    }

    MusterAdmin admin() {
        return admin;
    }

    /** Not part of {@link #close}: after a failure, the error points to the logs. */
    void deleteFiles() throws IOException {
        FileTree.delete(directory);
    }

    @Override
    public void close() {
        admin.close();
        running.values().forEach(jvm -> jvm.process().close());
        ports.close();
    }
}
