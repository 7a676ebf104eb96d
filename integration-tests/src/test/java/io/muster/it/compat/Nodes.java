package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.work.NoWorkload;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.it.jvm.ClusterClient;
import io.muster.it.jvm.JvmNode;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes in the test's JVM with config files, for the commands that read one. Closing kills them, and fails if one has failed
 * unexpectedly. Not thread-safe.
 */
public final class Nodes extends ClusterClient implements AutoCloseable {
    public static final String CLUSTER_ID = "5f0c2a3e-7f0b-4c55-9d7e-0f4a6d1b2c3d";

    /** For tests that assert that an action causes no election: a slow machine must not cause one either. */
    public static final Map<String, String> STABLE_LEADER = Map.of("quorum.election.timeout.ms", "8000");

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Timeouts are not the subject of these tests. */
    private static final Map<String, String> DEFAULTS =
            Map.of("quorum.election.timeout.ms", "2000", "broker.session.timeout.ms", "9000");

    private final Path dir;
    private final FreePorts ports = new FreePorts(new Random());
    private final ClusterLayout layout;
    private final List<JvmNode> nodes = new ArrayList<>();
    private final List<Muster> running = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private @Nullable MusterAdmin admin;

    /** For nodes that are added with {@link #configure}. Node 1 is the only voter; the storage directory of node N is {@code dir/node-N}. */
    Nodes(Path dir) {
        this(dir, 1, 0);
    }

    private Nodes(Path dir, int voters, int brokers) {
        this.dir = dir;
        this.layout = new ClusterLayout(dir, voters, voters + brokers, id -> "127.0.0.1", ports::next);
    }

    public static Nodes prepare(Path dir, int voters, int brokers) {
        return prepare(dir, voters, brokers, Map.of());
    }

    public static Nodes prepare(Path dir, int voters, int brokers, Map<String, String> settings) {
        return prepare(dir, voters, brokers, id -> new NoWorkload(), settings);
    }

    /** Formats {@code voters} combined nodes, and {@code brokers} broker-only nodes after them. Starts none. */
    public static Nodes prepare(
            Path dir, int voters, int brokers, IntFunction<Workload> workloads, Map<String, String> settings) {
        Nodes cluster = new Nodes(dir, voters, brokers);
        for (int id = 1; id <= voters + brokers; id++) {
            Map<String, String> config = cluster.layout.fileSettings(id, cluster.ports.next());
            config.putAll(DEFAULTS);
            config.putAll(settings);
            StorageDirectory.format(cluster.layout.dataDir(id), CLUSTER_ID, id, false);
            cluster.nodes.add(new JvmNode(cluster.layout.configFile(id), config, workloads));
        }
        return cluster;
    }

    /** Starts the prepared nodes and waits until they are unfenced. Closes the cluster if that fails. */
    public Nodes startAll() {
        try {
            nodes.forEach(JvmNode::start);
            awaitUnfenced(nodes.stream().mapToInt(JvmNode::id).toArray());
            return this;
        } catch (Throwable t) {
            close();
            throw t;
        }
    }

    public JvmNode node(int id) {
        return nodes.get(id - 1);
    }

    @Override
    public List<JvmNode> nodes() {
        return nodes;
    }

    /** Adds a copy of a node with its own listeners and an unformatted directory, unless {@code changes} sets them. */
    public JvmNode variant(int id, String name, Map<String, String> changes) {
        JvmNode copy = node(id).copy(dir.resolve(name + ".properties"));
        copy.configure(Map.of(
                "listener", freeAddress(),
                "http.listener", freeAddress(),
                "log.dir", dir.resolve(name).toString()));
        copy.configure(changes);
        nodes.add(copy);
        return copy;
    }

    public void format(JvmNode node) {
        Cli.ok("storage format --cluster-id " + CLUSTER_ID + " -c", node.config());
    }

    public String freeAddress() {
        return "127.0.0.1:" + ports.next();
    }

    /** The listeners of the initial voters. */
    public String bootstrap() {
        return layout.bootstrap(layout.voters());
    }

    @Override
    protected MusterAdmin admin() {
        if (admin == null) {
            admin = MusterAdmin.connect(bootstrap(), CONVERGENCE);
        }
        return admin;
    }

    /** Sends requests over TLS from now on. */
    public void connectWith(Credentials credentials) {
        disconnect();
        admin = MusterAdmin.connect(bootstrap(), CONVERGENCE, credentials);
    }

    private void disconnect() {
        if (admin != null) {
            admin.close();
        }
    }

    /** Runs a command against this cluster. */
    public Cli run(String... args) {
        return Cli.of(Stream.concat(Stream.of(args), Stream.of("--bootstrap", bootstrap()))
                .toArray(String[]::new));
    }

    Path configure(int id, String roles, String... more) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "node.id=" + id,
                "process.roles=" + roles,
                "log.dir=" + dir.resolve("node-" + id),
                "listener=" + (id == 1 ? bootstrap() : freeAddress()),
                "controller.quorum.bootstrap.servers=" + bootstrap()));
        if (id == 1) {
            String raft = freeAddress();
            lines.addAll(List.of("quorum.listener=" + raft, "controller.quorum.voters=1@" + raft));
        }
        lines.addAll(List.of(more));
        return Files.write(dir.resolve(id + ".properties"), lines);
    }

    Muster start(Path config) {
        return start(config, new WitnessWorkload(0, null, WitnessWorkload.INTERVAL));
    }

    Muster start(Path config, Workload workload) {
        Muster node = Muster.builder(config)
                .shutdownHook(false)
                .onFailure(exit -> failures.add(exit.reason()))
                .handlesAll()
                .join(workload);
        running.add(node);
        return node;
    }

    /** The partitions that an intact disk of the broker has. The applications of these tests store no files. */
    List<Partition> replicasOf(int broker) {
        Map<String, Long> ids = admin().listResources().toCompletableFuture().join().getResourcesList().stream()
                .collect(Collectors.toMap(ResourceInfo::getName, ResourceInfo::getResourceId));
        return partitions().stream()
                .filter(each -> each.getReplicasList().contains(broker))
                .map(each -> new Partition(
                        each.getResource(), Objects.requireNonNull(ids.get(each.getResource())), each.getPartition()))
                .toList();
    }

    /** A fixture has brokers that never start again. They block a newer level until the controller has forgotten them. */
    void finalizeWithoutOldBrokers() {
        awaitThat(
                "the brokers of the fixture are upgraded or forgotten",
                () -> admin()
                        .describeFeatures(DescribeFeaturesRequest.getDefaultInstance())
                        .toCompletableFuture()
                        .join()
                        .getNodesList()
                        .stream()
                        .allMatch(node -> node.getMaxFormatLevel() == LogCodec.NEWEST_LEVEL));
        ask("features finalize");
    }

    /** The JSON output of a cluster command that must succeed. */
    String ask(String words, Object... more) {
        return Cli.ok(words + " -o json --bootstrap " + bootstrap(), more);
    }

    @Override
    public void close() {
        disconnect();
        running.forEach(Muster::kill);
        nodes.forEach(JvmNode::kill);
        nodes.forEach(node -> node.unexpectedFailure().ifPresent(failures::add));
        assertThat(failures).as("node failures").isEmpty();
    }
}
