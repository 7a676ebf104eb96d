package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster of real processes on loopback: combined nodes 1..n, and broker-only nodes after them. Closing it kills what it
 * started, by process handle. Not thread-safe.
 */
public final class ProcessCluster extends ObservedCluster implements AutoCloseable {
    public static final String CLUSTER_ID = "5f0c2a3e-7f0b-4c55-9d7e-0f4a6d1b2c3d";

    /** The default timeouts of these clusters: a node on saturated processors must not look dead. */
    public static final Map<String, String> PATIENT =
            Map.of("quorum.election.timeout.ms", "2000", "broker.session.timeout.ms", "9000");

    /** For tests whose subject is a timeout. An empty value omits the key from the config files. */
    public static final Map<String, String> PRODUCTION_TIMEOUTS =
            PATIENT.keySet().stream().collect(Collectors.toUnmodifiableMap(key -> key, key -> ""));

    /** A retry gets the same reply. */
    private static final Set<Status.Code> FINAL_REFUSALS =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.NOT_FOUND, Status.Code.ALREADY_EXISTS);

    private static final Duration CONVERGENCE = Duration.ofSeconds(45);

    private final Path root;
    private final NodeHosts hosts;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Process, String> incarnations = new ConcurrentHashMap<>();
    private final Map<Integer, String> lastErrors = new ConcurrentHashMap<>();
    private final FreePorts ports = new FreePorts(new Random());
    private final List<String> nodeArgs;
    private final ClusterLayout layout;
    private Duration patience = CONVERGENCE;
    private Channels connecting = Channels.plain();

    private ProcessCluster(
            Path root,
            int voterCount,
            int brokers,
            List<String> nodeArgs,
            Map<String, String> settings,
            NodeHosts hosts) {
        this.root = root;
        this.hosts = hosts;
        this.nodeArgs = List.copyOf(nodeArgs);
        this.layout = new ClusterLayout(root, voterCount, voterCount + brokers, hosts::address, ports::next);
        for (int id = 1; id <= voterCount + brokers; id++) {
            int http = ports.next();
            Map<String, String> config = layout.fileSettings(id, http);
            config.put("security.mode", "off");
            config.putAll(PATIENT);
            config.putAll(settings);
            config.values().removeIf(String::isEmpty);
            Path file = ClusterLayout.write(layout.configFile(id), config);
            StorageDirectory.format(layout.dataDir(id), CLUSTER_ID, id, false);
            nodes.add(new NodeProcess(
                    id, layout.dataDir(id), file, hosts, layout.listener(id).port(), http, nodeArgs));
        }
    }

    public static void write(Path file, String text) {
        try {
            Files.writeString(file, text, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Formats and starts {@code voters} combined nodes and {@code brokers} broker-only nodes; waits until all may own work. */
    public static ProcessCluster start(Path root, int voters, int brokers) {
        return start(root, voters, brokers, List.of(), Map.of());
    }

    public static ProcessCluster start(
            Path root, int voters, int brokers, List<String> nodeArgs, Map<String, String> settings) {
        ProcessCluster cluster = prepare(root, voters, brokers, nodeArgs, settings);
        try {
            cluster.nodes.forEach(NodeProcess::start);
            cluster.awaitUnfenced(IntStream.rangeClosed(1, voters + brokers).toArray());
            return cluster;
        } catch (Throwable t) {
            cluster.close();
            throw t;
        }
    }

    /** Formats, but starts nothing. */
    public static ProcessCluster prepare(
            Path root, int voters, int brokers, List<String> nodeArgs, Map<String, String> settings) {
        return prepare(root, voters, brokers, nodeArgs, settings, NodeHosts.LOOPBACK);
    }

    /** Formats, but starts nothing. */
    public static ProcessCluster prepare(
            Path root, int voters, int brokers, List<String> nodeArgs, Map<String, String> settings, NodeHosts hosts) {
        return new ProcessCluster(root, voters, brokers, nodeArgs, settings, hosts);
    }

    public void format(NodeProcess node) {
        Distribution.Result result =
                Distribution.run("storage", "format", "-c", node.config().toString(), "--cluster-id", CLUSTER_ID);
        if (result.exitCode() != 0) {
            throw new AssertionError("format of node " + node.id() + " failed: " + result.all());
        }
    }

    /** Asks the nodes over other connections from now on: with TLS, for example. */
    public void connectWith(Channels other) {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
        connecting = other;
    }

    /** Sets the timeout of all waits. */
    public void setPatience(Duration limit) {
        patience = limit;
    }

    public NodeProcess node(int id) {
        return nodes.get(id - 1);
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** The nodes that were prepared with the controller role. */
    public List<NodeProcess> voters() {
        return nodes.subList(0, layout.voters());
    }

    /** How it connects to its nodes. */
    public Channels connecting() {
        return connecting;
    }

    public boolean isVoter(int id) {
        return id <= layout.voters();
    }

    /** Port of a voter's Raft listener. */
    public int raftPort(int voter) {
        return layout.quorumListener(voter).port();
    }

    /** An unused port. */
    public int freePort() {
        return ports.next();
    }

    /** Host and port of every voter's gRPC listener, as `--bootstrap` takes them. */
    public String bootstrap() {
        return layout.bootstrap(layout.voters());
    }

    /** An additional node with a modified copy of the config file of {@code like}. */
    public NodeProcess variant(NodeProcess like, int id, String dirName, Map<String, String> changes) {
        return variant(like, id, dirName, changes, List.of());
    }

    /** As above, started with the arguments of every other node. */
    public NodeProcess twin(NodeProcess like, String dirName) {
        return variant(like, like.id(), dirName, Map.of(), nodeArgs);
    }

    private NodeProcess variant(
            NodeProcess like, int id, String dirName, Map<String, String> changes, List<String> args) {
        try {
            Map<String, String> config = new LinkedHashMap<>();
            for (String line : Files.readAllLines(like.config())) {
                config.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
            }
            int rpc = ports.next();
            int http = ports.next();
            Path dir = root.resolve(dirName);
            config.put("node.id", Integer.toString(id));
            config.put("listener", hosts.address(id) + ":" + rpc);
            config.put("http.listener", hosts.address(id) + ":" + http);
            config.put("log.dir", dir.toString());
            config.putAll(changes);
            config.values().removeIf(String::isEmpty);
            Path file = ClusterLayout.write(root.resolve(dirName + ".properties"), config);
            NodeProcess node = new NodeProcess(id, dir, file, hosts, rpc, http, args);
            extras.add(node);
            return node;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final List<NodeProcess> extras = new CopyOnWriteArrayList<>();

    private <T> Optional<T> ask(NodeProcess node, Function<AdminServiceGrpc.AdminServiceBlockingStub, T> call) {
        if (!node.isAlive()) {
            return Optional.empty();
        }
        ManagedChannel channel = channels.computeIfAbsent(
                node.id(), id -> connecting.to(node.endpoint()).build());
        try {
            return Optional.of(
                    call.apply(AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.SECONDS)));
        } catch (StatusRuntimeException e) {
            lastErrors.put(node.id(), String.valueOf(e.getMessage()));
            channel.resetConnectBackoff();
            return Optional.empty();
        }
    }

    /**
     * Asks the controller, wherever it is; waits for one. The call is retried, so a change must be idempotent or have a request id. Use
     * {@code MusterAdmin} for other changes.
     */
    public <T> T controller(Function<AdminServiceGrpc.AdminServiceBlockingStub, T> call) {
        return until("a controller answers", () -> tryController(stub -> failIfRefused(() -> call.apply(stub))))
                .orElseThrow();
    }

    private static <T> T failIfRefused(Supplier<T> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            if (FINAL_REFUSALS.contains(e.getStatus().getCode())) {
                throw new AssertionError("the controller refused the request: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    public <T> Optional<T> tryController(Function<AdminServiceGrpc.AdminServiceBlockingStub, T> call) {
        return nodes.stream()
                .map(node -> ask(node, call))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private <T> Optional<T> until(String what, java.util.concurrent.Callable<Optional<T>> probe) {
        try {
            return await(what)
                    .atMost(patience)
                    // Each poll costs the nodes processor time, so a long wait polls less often.
                    .pollInterval((polls, last) -> Duration.ofMillis(Math.min(250, 50 + 10L * polls)))
                    .until(probe, Optional::isPresent);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("did not happen within " + patience + ": " + what + "\n" + tails(), e);
        }
    }

    /** Waits until {@code condition} holds; a failure shows the end of every node's log. */
    @Override
    public void awaitThat(String what, java.util.concurrent.Callable<Boolean> condition) {
        until(what, () -> condition.call() ? Optional.of(true) : Optional.empty());
    }

    private String tails() {
        return nodes.stream()
                .map(node -> node.tail() + "\n--- its last failed call: " + lastErrors.getOrDefault(node.id(), "none"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public DescribeQuorumReply quorum() {
        return controller(stub -> stub.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
    }

    @Override
    public Map<Integer, BrokerInfo> brokers() {
        return controller(ProcessCluster::allBrokers);
    }

    @Override
    protected Optional<Map<Integer, BrokerInfo>> tryBrokers() {
        return tryController(ProcessCluster::allBrokers);
    }

    private static Map<Integer, BrokerInfo> allBrokers(AdminServiceGrpc.AdminServiceBlockingStub stub) {
        return byId(stub.listBrokers(ListBrokersRequest.getDefaultInstance()).getBrokersList());
    }

    @Override
    protected boolean isCurrent(BrokerInfo broker) {
        return nodes.stream()
                .filter(node -> node.id() == broker.getId())
                .allMatch(node -> node.process()
                        .map(running -> broker.getIncarnation()
                                .equals(incarnations.computeIfAbsent(
                                        running, unknown -> askIncarnation(node).orElse(null))))
                        .orElse(true));
    }

    private Optional<String> askIncarnation(NodeProcess node) {
        return describe(node).map(DescribeNodeReply::getIncarnation);
    }

    /** Empty if the node does not answer. */
    public Optional<DescribeNodeReply> describe(NodeProcess node) {
        return ask(
                node,
                admin -> NodeServiceGrpc.newBlockingStub(admin.getChannel())
                        .withDeadline(admin.getCallOptions().getDeadline())
                        .describeNode(DescribeNodeRequest.getDefaultInstance()));
    }

    public void create(String name, int partitions, int replicas) {
        create(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas));
    }

    public void create(CreateResourceRequest.Builder request) {
        // The request id makes retries idempotent.
        request.setOptions(
                ChangeOptions.newBuilder().setRequestId("create-" + request.getName() + "-" + UUID.randomUUID()));
        controller(stub -> stub.createResource(request.build()));
    }

    @Override
    protected Optional<List<PartitionInfo>> tryPartitions() {
        return tryController(ProcessCluster::allPartitions);
    }

    @Override
    public List<PartitionInfo> partitions() {
        return controller(ProcessCluster::allPartitions);
    }

    public static List<PartitionInfo> allPartitions(AdminServiceGrpc.AdminServiceBlockingStub stub) {
        List<PartitionInfo> all = new ArrayList<>();
        stub.listPartitions(ListPartitionsRequest.getDefaultInstance())
                .forEachRemaining(piece -> all.addAll(piece.getPartitionsList()));
        return all;
    }

    /** Like {@link #awaitAllLedBy(int...)}, but asks only {@code brokers}: the others may be paused and never answer. */
    public void awaitAllLedByAsking(int... brokers) {
        awaitAllLedBy(
                () -> IntStream.of(brokers)
                        .mapToObj(id -> ask(node(id), ProcessCluster::allPartitions))
                        .flatMap(Optional::stream)
                        .findFirst(),
                brokers);
    }

    public void awaitCanStop(int node) {
        CanStopRequest question =
                CanStopRequest.newBuilder().addBrokers(node).setStrict(true).build();
        awaitThat(
                "node " + node + " can stop without harm",
                () -> tryController(stub -> stub.canStop(question))
                        .filter(CanStopReply::getCanStop)
                        .isPresent());
    }

    /** Waits until the node has renewed its lease so many more times. Fails as soon as any node has logged a lapse. */
    public void awaitRenewalsWithoutLapse(NodeProcess node, int count) throws IOException {
        String renewals = "muster_agent_lease_renewals_total";
        double wanted = node.metric(renewals) + count;
        awaitThat("node " + node.id() + " renews its lease " + count + " times", () -> {
            boolean isDone = node.metric(renewals) >= wanted;
            assertThat(nodes).flatMap(NodeProcess::lapses).isEmpty();
            return isDone;
        });
    }

    /** Waits until {@code broker} leads something. */
    public void awaitLeads(int broker) {
        awaitThat(
                "broker " + broker + " leads something",
                () -> tryController(ProcessCluster::allPartitions)
                        .map(all -> all.stream().anyMatch(p -> p.getLeader() == broker))
                        .orElse(false));
    }

    public DescribeFeaturesReply features() {
        return controller(stub -> stub.describeFeatures(DescribeFeaturesRequest.getDefaultInstance()));
    }

    /** Waits until the node reports this version, with any commit. */
    public void awaitVersion(int id, String version) {
        awaitThat(
                "node " + id + " runs " + version,
                () -> features().getNodesList().stream()
                        .anyMatch(
                                node -> node.getId() == id && node.getVersion().startsWith(version)));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.forEach(NodeProcess::destroy);
        extras.forEach(NodeProcess::destroy);
    }
}
