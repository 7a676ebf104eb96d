package io.muster.node;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.muster.agent.Workload;
import io.muster.config.ports.FreePorts;
import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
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

    private final Path root;
    private final int voters;
    private final String voterRoles;
    private final int[] raft;
    private final int[] rpc;
    private final int[] http;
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
        this.root = root;
        this.voters = voters;
        int count = voters + brokers;
        int[] ports = IntStream.generate(new FreePorts(new Random())::next)
                .limit(3L * count)
                .toArray();
        this.raft = IntStream.range(0, count).map(i -> ports[i]).toArray();
        this.rpc = IntStream.range(0, count).map(i -> ports[count + i]).toArray();
        this.http = IntStream.range(0, count).map(i -> ports[2 * count + i]).toArray();
        for (int id = 1; id <= count; id++) {
            StorageDirectory.format(root.resolve("data-" + id), CLUSTER_ID, id, false);
        }
    }

    /** Writes the config file of a node. */
    public Path config(int id) {
        String voterList = IntStream.rangeClosed(1, voters)
                .mapToObj(v -> v + "@127.0.0.1:" + raft[v - 1])
                .collect(Collectors.joining(","));
        String servers = IntStream.rangeClosed(1, voters)
                .mapToObj(v -> "127.0.0.1:" + rpc[v - 1])
                .collect(Collectors.joining(","));
        String text = "node.id=" + id + "\nprocess.roles=" + (id <= voters ? voterRoles : "broker")
                + "\nlog.dir=" + root.resolve("data-" + id) + "\nlistener=127.0.0.1:" + rpc[id - 1]
                + "\nhttp.listener=127.0.0.1:" + http[id - 1] + "\ncontroller.quorum.bootstrap.servers=" + servers
                + "\n"
                + (id <= voters ? "controller.quorum.voters=" + voterList + "\n" : "");
        try {
            return Files.writeString(root.resolve("node-" + id + ".properties"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives the Raft address of each node to the previous one, for all config files that are written later. */
    void rotateRaftAddresses() {
        int first = raft[0];
        System.arraycopy(raft, 1, raft, 0, raft.length - 1);
        raft[raft.length - 1] = first;
    }

    String address(int id) {
        return "127.0.0.1:" + rpcPort(id);
    }

    void formatAnew(int id) {
        StorageDirectory.format(root.resolve("data-" + id), CLUSTER_ID, id, true);
    }

    public void start(int... ids) {
        for (int id : ids) {
            LedPartitions led = new LedPartitions();
            work.put(id, led);
            nodes.put(id, MusterNode.start(NodeConfigReader.read(config(id)), led, exit -> failures.put(id, exit)));
        }
    }

    /** Starts a node with another application, and with settings that are stronger than its file. */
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
        return rpc[id - 1];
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

    /** The controller as the living nodes know it, once one of them is known to. */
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
        var unused = admin().createResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build());
    }

    void delete(String name) {
        var unused = admin().deleteResource(
                        DeleteResourceRequest.newBuilder().setName(name).build());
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

    AdminServiceGrpc.AdminServiceBlockingStub admin() {
        return AdminServiceGrpc.newBlockingStub(channel(controller())).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    /** What a node knows of the cluster. */
    public MetadataImage image(int id) {
        return node(id).image();
    }

    /** Partitions led by living nodes under ownerships that hold. */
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

    /** Ends a node as a crash would. */
    void kill(int id) {
        remove(id).abort();
    }

    void stop(int id) {
        remove(id).close();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.values().parallelStream().forEach(MusterNode::abort);
    }
}
