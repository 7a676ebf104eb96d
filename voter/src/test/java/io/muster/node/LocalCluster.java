package io.muster.node;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.config.ports.PortBlock;
import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Nodes in this JVM, on loopback: voters 1 to n, and nodes that are only brokers after them. */
public final class LocalCluster implements AutoCloseable {
    static final String CLUSTER_ID = StorageIdentity.randomUuid();

    private final FreePorts ports = new FreePorts(new Random());
    private final ClusterLayout layout;
    private final String voterRoles;
    private String voterList;
    private final int[] http;
    private final MusterAdmin admin;
    final Map<Integer, MusterNode> nodes = new TreeMap<>();
    final Map<Integer, LedPartitions> work = new HashMap<>();
    final Map<Integer, NodeExit> failures = new ConcurrentHashMap<>();
    private final Map<Integer, ManagedChannel> channels = new HashMap<>();

    public LocalCluster(Path root, int voters, int brokers) {
        this(root, voters, brokers, "controller,broker");
    }

    /** @param voterRoles the roles of the voters */
    LocalCluster(Path root, int voters, int brokers, String voterRoles) {
        this.voterRoles = voterRoles;
        int count = voters + brokers;
        this.layout = new ClusterLayout(root, voters, count, id -> PortBlock.HOST, ports::next);
        this.voterList = layout.voterList(layout::quorumListener);
        this.http = IntStream.generate(ports::next).limit(count).toArray();
        IntStream.rangeClosed(1, count)
                .forEach(id -> StorageDirectory.format(layout.dataDir(id), CLUSTER_ID, id, false));
        this.admin = MusterAdmin.connect(
                IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(",")));
    }

    /** Writes the config file of a node. */
    public Path config(int id) {
        Map<String, String> settings = layout.fileSettings(id, httpPort(id));
        if (id <= layout.voters()) {
            settings.put("process.roles", voterRoles);
            settings.put("controller.quorum.voters", voterList);
            settings.remove("quorum.listener"); // defaults to the entry in the voter list
        }
        return ClusterLayout.write(layout.configFile(id), settings);
    }

    /** In later config files, each voter has the original Raft address of the next, and the last has a new one. */
    void rotateRaftAddresses() {
        voterList = layout.voterList(id ->
                id < layout.voters() ? layout.quorumListener(id + 1) : new HostPort(PortBlock.HOST, ports.next()));
    }

    String address(int id) {
        return layout.listener(id).toString();
    }

    void reformat(int id) {
        StorageDirectory.format(layout.dataDir(id), CLUSTER_ID, id, true);
    }

    public void start(int... ids) {
        for (int id : ids) {
            LedPartitions led = new LedPartitions();
            work.put(id, led);
            nodes.put(id, MusterNode.start(NodeConfigReader.read(config(id)), led, exit -> failures.put(id, exit)));
        }
    }

    /** Starts a node with another application, and with settings that override its file. */
    MusterNode start(int id, Workload workload, ExitHandler handler, Map<String, String> settings) {
        MusterNode node = MusterNode.start(NodeConfigReader.read(config(id), settings), workload, handler);
        nodes.put(id, node);
        return node;
    }

    /** Waits until every node that was started may own work. */
    public void awaitUnfenced() throws InterruptedException {
        for (MusterNode node : nodes.values()) {
            if (!node.awaitUnfenced(Duration.ofSeconds(30))) {
                throw new AssertionError("node " + node.config().nodeId() + " was not unfenced in 30 s");
            }
        }
    }

    public int rpcPort(int id) {
        return layout.listener(id).port();
    }

    int httpPort(int id) {
        return http[id - 1];
    }

    private ManagedChannel channel(int id) {
        return channels.computeIfAbsent(
                id,
                i -> ManagedChannelBuilder.forAddress("127.0.0.1", rpcPort(i))
                        .usePlaintext()
                        .build());
    }

    DescribeNodeReply describe(int id) {
        return NodeServiceGrpc.newBlockingStub(channel(id))
                .withDeadlineAfter(5, TimeUnit.SECONDS)
                .describeNode(DescribeNodeRequest.getDefaultInstance());
    }

    /** Waits until a running node is the controller, and returns its id. */
    int controller() {
        return await().atMost(Duration.ofSeconds(20)).until(this::knownController, nodes::containsKey);
    }

    private int knownController() {
        return nodes.keySet().stream()
                .findFirst()
                .map(id -> describe(id).getControllerId())
                .orElse(-1);
    }

    public void create(String name, int partitions, int replicas) {
        Answers.await(admin().createResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build()));
    }

    void delete(String name) {
        Answers.await(admin().deleteResource(name));
    }

    /** Returns at once, for a deletion that waits for a {@code release}. */
    void beginDeletion(String name) {
        admin().deleteResource(name);
    }

    /** True if a node's gRPC port refuses connections: the proof to others that it owns nothing. */
    boolean portIsClosed(int id) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", rpcPort(id)), 5_000);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Follows the controller through elections. */
    MusterAdmin admin() {
        return admin;
    }

    /** A node's current metadata. */
    public MetadataImage image(int id) {
        return node(id).image();
    }

    /** Partitions led by running nodes with valid ownership. */
    int led() {
        return nodes.keySet().stream().mapToInt(id -> led(id)).sum();
    }

    /** Partitions that one node leads. */
    int led(int id) {
        return work(id).count();
    }

    LedPartitions work(int id) {
        return requireNonNull(work.get(id));
    }

    MusterNode node(int id) {
        return requireNonNull(nodes.get(id));
    }

    private MusterNode remove(int id) {
        return requireNonNull(nodes.remove(id));
    }

    /** Simulates a crash. */
    void kill(int id) {
        remove(id).abort();
    }

    void stop(int id) {
        remove(id).close();
    }

    @Override
    public void close() {
        admin.close();
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.values().parallelStream().forEach(MusterNode::abort);
    }
}
