package io.muster.testkit.cluster;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.agent.work.NoWorkload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.PortBlock;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.exit.LeaveResult;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.FileTree;
import io.muster.routes.Routes;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.task.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A real cluster in the JVM of a test: members with ports on the loopback address, and a temporary directory that {@link #close} deletes.
 * A failover takes about a second.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(3, node -> new Billing(store))) {
 *     cluster.create("invoices", 6, 2);
 *     int first = cluster.leaderOf("invoices", 0);
 *     cluster.kill(first);
 *     assertThat(cluster.leaderOf("invoices", 0)).isNotEqualTo(first);
 * }
 * }</pre>
 *
 * <p>Nodes have the ids 1 to n. The first three vote; in a cluster of one or two nodes, only node 1 does. A majority of the voters must
 * run for anything to change.
 *
 * <p>Not thread-safe: use it from the test thread.
 */
public final class TestCluster implements AutoCloseable {
    /** The largest number of nodes. */
    public static final int NODES_MAX = PortBlock.SIZE / 2;

    private static final SafeLogger LOG = SafeLogger.of(TestCluster.class);
    private static final int VOTERS_MAX = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * Overrides of the defaults. The failover of a killed member waits at most for its lease, not for the session timeout;
     * that keeps its default for busy machines.
     */
    private static final Map<String, String> DEFAULTS = Map.of(
            "broker.heartbeat.interval.ms", "200",
            "balance.interval.ms", "200",
            "shutdown.timeout.ms", "5000",
            "fencing.flap.free.losses", "1000"); // a test may kill one member repeatedly

    private final int nodes;
    private final ClusterLayout layout;
    private final Path dir;
    private final PortBlock ports = PortBlock.claim(new Random());
    private final String clusterId = UUID.randomUUID().toString();
    private final Map<String, String> settings = new HashMap<>(DEFAULTS);
    private final Map<Integer, IntFunction<? extends Workload>> workloads = new HashMap<>();
    private @Nullable IntFunction<DataDirectory> data;
    private final Map<Integer, TestMember> members = new TreeMap<>();
    private final MusterAdmin admin;

    private TestCluster(int nodes) {
        this.nodes = nodes;
        try {
            this.dir = Files.createTempDirectory("muster-test-");
        } catch (IOException e) {
            ports.close();
            throw new MusterException(
                    ErrorCode.UNAVAILABLE, "Cannot create a directory for a test cluster: " + e + ".", e);
        }
        this.layout = new ClusterLayout(
                dir,
                nodes < VOTERS_MAX ? 1 : VOTERS_MAX,
                nodes,
                id -> PortBlock.HOST,
                IntStream.rangeClosed(1, PortBlock.SIZE).map(ports::port).iterator()::nextInt);
        this.admin = MusterAdmin.connect(bootstrap());
    }

    /** Creates a cluster without starting its nodes; start them with {@link #joinAll} or {@link #join}. */
    public static TestCluster of(int nodes) {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException("A test cluster has 1 to " + NODES_MAX + " nodes, not " + nodes + ".");
        }
        return new TestCluster(nodes);
    }

    /** Starts a cluster and waits until all nodes are active; see {@link #joinAll}. */
    public static TestCluster start(int nodes, IntFunction<? extends Workload> workloads) {
        TestCluster cluster = of(nodes);
        try {
            cluster.joinAll(workloads);
            return cluster;
        } catch (Throwable e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * Sets a config key of the members that start from now on, for example {@code broker.session.timeout.ms}. See docs/configuration.md.
     */
    public TestCluster set(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Sets the data directory of the members that start from now on. It is called for each start, after the node's workload has been created. */
    public TestCluster data(IntFunction<DataDirectory> directories) {
        data = directories;
        return this;
    }

    /**
     * Starts all nodes and waits until they are active.
     *
     * @param workloads creates the workload of a node from its id; called again for each restart, since a terminated process leaves
     *     nothing in memory
     */
    public void joinAll(IntFunction<? extends Workload> workloads) {
        for (int id = 1; id <= nodes; id++) {
            startMember(id, workloads);
        }
        awaitActive();
    }

    /**
     * Starts all nodes without a workload, and waits until they are active. Give them work with {@link Muster#enter}, again after each
     * {@link #restart}.
     *
     * @since 0.6.0
     */
    public void joinAll() {
        joinAll(node -> new NoWorkload());
    }

    /** Starts one node and returns at once. A restart uses the same workload again. */
    public Muster join(int id, Workload workload) {
        return startMember(id, node -> workload);
    }

    private Muster startMember(int id, IntFunction<? extends Workload> workload) {
        if (id < 1 || id > nodes) {
            throw new IllegalArgumentException("This cluster has the nodes 1 to " + nodes + ", not " + id + ".");
        }
        TestMember before = members.get(id);
        if (before != null && before.isRunning()) {
            throw new IllegalStateException("Node " + id + " is running. Kill or stop it before it starts again.");
        }
        Workload made = workload.apply(id);
        TestMember member =
                new TestMember(data == null ? config(id) : config(id).data(data.apply(id)), made);
        members.put(id, member);
        workloads.put(id, workload);
        return member.muster();
    }

    private Muster.Builder config(int id) {
        Muster.Builder config = Muster.builder();
        layout.settings(id).forEach(config::set);
        settings.forEach(config::set);
        return config.formatIfBlank(clusterId).shutdownHook(false);
    }

    // ---- faults

    /**
     * Simulates a crash of a member: nothing is handed over. Its guards close, {@link Workload#release} is called with no time left, and its
     * ports close. Threads that the workload has started keep running, because they are threads of this JVM.
     */
    public void kill(int id) {
        running(id).kill();
    }

    /**
     * Cuts a member off from all voters, until {@link #heal}. Its lease expires after a second or two, and its guards refuse. Others take over
     * when the session timeout has passed, since a member that still runs is not proved dead. To the others, a long pause looks the same.
     */
    public void cut(int id) {
        running(id).muster().cutOff(true);
    }

    /** Reconnects a member to the voters. */
    public void heal(int id) {
        running(id).muster().cutOff(false);
    }

    /** Stops a member gracefully: it hands its partitions over first. */
    public void stop(int id) {
        running(id).stop();
    }

    /**
     * Makes a member leave for good; see {@link Muster#leave}.
     *
     * @since 0.2.0
     */
    public LeaveResult leave(int id, Duration timeout) {
        return running(id).leave(timeout);
    }

    /** Restarts a killed, stopped or failed member with its existing directory. Returns at once; see {@link #awaitActive}. */
    public Muster restart(int id) {
        IntFunction<? extends Workload> workload = workloads.get(id);
        if (workload == null) {
            throw new IllegalStateException("Node " + id + " was never started. Let it join first.");
        }
        return startMember(id, workload);
    }

    // ---- queries

    /** A running member, for example to ask for its state or to drain it. */
    public Muster member(int id) {
        return running(id).muster();
    }

    private TestMember running(int id) {
        TestMember member = members.get(id);
        if (member == null || !member.isRunning()) {
            throw new IllegalStateException("Node " + id + " is not running.\n" + this);
        }
        return member;
    }

    private List<TestMember> running() {
        return members.values().stream().filter(TestMember::isRunning).toList();
    }

    /** The addresses of all nodes, "host:port,host:port", for clients and commands. */
    public String bootstrap() {
        return layout.bootstrap(nodes);
    }

    /** Administers the cluster, whichever members run. */
    public MusterAdmin admin() {
        return admin;
    }

    /** The node that is the controller now; waits for an election if necessary. */
    public int controller() {
        return Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderId();
    }

    /** Creates a resource without state, and waits until all its partitions are led. */
    public void create(String resource, int partitions, int replicas) {
        create(resource, ResourceSpec.of(partitions, replicas));
    }

    /** Creates a resource, and waits until all its partitions are led. */
    public void create(String resource, ResourceSpec spec) {
        var unused = Answers.await(admin.ensureResource(resource, spec));
        await("all partitions of " + resource + " are led", () -> ledOf(resource) == spec.partitions());
    }

    private long ledOf(String resource) {
        return running().stream()
                .flatMap(member -> member.led().stream())
                .filter(partition -> partition.resource().equals(resource))
                .distinct()
                .count();
    }

    /**
     * The node that leads a partition: its {@link Workload#lead} has returned, and its ownership is valid. Waits until there is one, so after
     * a {@link #kill} it returns the next leader. An {@linkplain Muster#enter election} has the partition 0.
     */
    public int leaderOf(String resource, int partition) {
        int[] leader = new int[1];
        await(resource + "/" + partition + " is led", () -> {
            leader[0] = leaderNow(resource, partition);
            return leader[0] > 0;
        });
        return leader[0];
    }

    /** 0 if there is none. */
    private int leaderNow(String resource, int partition) {
        return running().stream()
                .filter(member -> member.leads(resource, partition))
                .mapToInt(member -> member.muster().nodeId())
                .findFirst()
                .orElse(0);
    }

    /** Waits until all running members can own partitions. */
    public void awaitActive() {
        await("all members are active", () -> running().stream().allMatch(TestMember::isActive));
    }

    /** Like {@link #await(String, BooleanSupplier)}, for a condition that needs no name. */
    public void await(BooleanSupplier condition) {
        await("the condition of the test holds", condition);
    }

    /**
     * Waits until {@code condition} holds, for 30 seconds at most.
     *
     * @param what the condition in words: "another node leads"
     * @throws AssertionError if it does not hold in time; the message shows the state of the cluster
     */
    public void await(String what, BooleanSupplier condition) {
        try {
            if (!Waits.until(condition, TIMEOUT)) {
                throw new AssertionError(
                        "Timed out after " + TIMEOUT.toSeconds() + " s waiting until " + what + ".\n" + this);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting until " + what + ".\n" + this, e);
        }
    }

    /** The state of the cluster, with a line for each node, and one for partitions without a leader. */
    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            TestMember member = members.get(id);
            lines.add("node " + id + ": " + (member == null ? "not started" : member));
        }
        running().stream().findFirst().ifPresent(member -> {
            List<String> idle = notLed(member.muster().routes());
            if (!idle.isEmpty()) {
                lines.add("no leader:  " + Names.of(idle));
            }
        });
        return String.join("\n", lines);
    }

    private List<String> notLed(Routes routes) {
        List<String> idle = new ArrayList<>();
        for (String resource : routes.resources()) {
            for (int partition = 0; partition < routes.partitionsOf(resource); partition++) {
                if (leaderNow(resource, partition) == 0) {
                    idle.add(resource + "/" + partition);
                }
            }
        }
        return idle;
    }

    /** Kills all members and deletes their directories. */
    @Override
    public void close() {
        admin.close();
        running().parallelStream().forEach(TestMember::kill);
        ports.close();
        try {
            FileTree.delete(dir);
        } catch (IOException e) {
            LOG.warn("Could not delete {}, the directory of a test cluster: {}", dir, e.toString());
        }
    }
}
