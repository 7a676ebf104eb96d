package io.muster.bench.cluster;

import io.muster.bench.BenchmarkProcesses;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.FreePorts;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.storage.FileTree;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.testkit.process.ManagedProcess;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Three processes of {@code muster node} that are only voters, on hosts 1 to 3, and JVMs of brokers that share one resource. Not
 * thread-safe.
 */
final class BrokerCluster implements AutoCloseable {
    static final List<Integer> VOTERS = List.of(1, 2, 3);
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path directory = Files.createTempDirectory("muster-benchmark");
    private final BenchmarkProcesses launcher = new BenchmarkProcesses(directory, TIMEOUT);
    private final String clusterId = UUID.randomUUID().toString();
    private final FreePorts ports = new FreePorts(new Random());
    private final List<ManagedProcess> voters = new ArrayList<>();
    private final List<BrokerJvm> brokers = new ArrayList<>();
    private final Path distribution;
    private final NodeHosts hosts;
    private final String settings;
    private final List<String> listeners;
    private final MusterAdmin admin;
    private int nextBrokerId = 10;

    BrokerCluster(Path distribution, NodeHosts hosts) throws IOException {
        this(distribution, hosts, "");
    }

    /** @param settings further lines of every config file */
    BrokerCluster(Path distribution, NodeHosts hosts, String settings) throws IOException {
        this.settings = settings;
        this.distribution = distribution;
        this.hosts = hosts;
        listeners = VOTERS.stream().map(this::newAddress).toList();
        admin = MusterAdmin.connect(String.join(",", listeners), TIMEOUT);
    }

    /** Holds the data and logs of all nodes. It stays if a step fails. */
    Path directory() {
        return directory;
    }

    /** Starts the voters, and waits for a controller. */
    void startVoters(Map<String, String> environment) throws IOException {
        String quorum = VOTERS.stream().map(id -> id + "@" + newAddress(id)).collect(Collectors.joining(","));
        Map<Integer, List<String>> commands = new TreeMap<>();
        for (int id : VOTERS) {
            Path config = format(id, "controller", listeners.get(id - 1), "controller.quorum.voters=" + quorum);
            List<String> command = new ArrayList<>(hosts.launcher(id));
            command.addAll(List.of(distribution.resolve("bin/muster").toString(), "node", "-c", config.toString()));
            commands.put(id, command);
        }
        commands.forEach((id, command) -> voters.add(launcher.start(id, command, environment)));
        listeners.stream().map(HostPort::parse).forEach(each -> launcher.awaitListener(each.host(), each.port()));
        controller();
    }

    /** Starts a JVM with {@code count} brokers; each also gets the config line {@code setting}. */
    BrokerJvm startBrokers(int host, int count, String setting, List<String> jvmFlags) throws IOException {
        Path log = launcher.log(nextBrokerId);
        List<Path> configs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            configs.add(format(nextBrokerId++, "broker", newAddress(host), setting));
        }
        List<String> command = new ArrayList<>(hosts.launcher(host));
        command.addAll(Members.command(distribution, jvmFlags, configs));
        BrokerJvm jvm = new BrokerJvm(new LineProcess(command, log));
        brokers.add(jvm);
        return jvm;
    }

    private String newAddress(int host) {
        return hosts.address(host) + ":" + ports.next();
    }

    private Path format(int id, String role, String listener, String setting) throws IOException {
        Path data = directory.resolve("data" + id);
        StorageDirectory.format(data, clusterId, id, false);
        return Files.write(
                directory.resolve(id + ".properties"),
                List.of(
                        "node.id=" + id,
                        "process.roles=" + role,
                        "listener=" + listener,
                        "log.dir=" + data,
                        "controller.quorum.bootstrap.servers=" + String.join(",", listeners),
                        "security.mode=off",
                        settings,
                        setting));
    }

    List<ManagedProcess> voters() {
        return voters;
    }

    List<BrokerJvm> brokers() {
        return brokers;
    }

    ManagedProcess controller() {
        int id = admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance())
                .toCompletableFuture()
                .join()
                .getLeaderId();
        return voters.get(id - 1);
    }

    /** Creates the resource, and waits until every partition has a valid owner. */
    void create(int partitions, int replicas) {
        admin.createResource(CreateResourceRequest.newBuilder()
                        .setName("work")
                        .setPartitions(partitions)
                        .setReplicas(replicas)
                        .build())
                .toCompletableFuture()
                .join();
        awaitServed(partitions);
    }

    void awaitServed(int partitions) {
        await("an owner for every partition", () -> BrokerJvm.valid(brokers).cardinality() == partitions);
    }

    /** Starts a strict read, which commits a log entry. */
    CompletionStage<?> commit() {
        return admin.listBrokers(ListBrokersRequest.newBuilder().setStrict(true).build());
    }

    /** How often the controller has fenced a broker that it considered failed. */
    int fencings() {
        AtomicInteger fencings = new AtomicInteger();
        ReadHistoryRequest request = ReadHistoryRequest.newBuilder()
                .addAllKinds(List.of(CauseKind.SESSION_TIMEOUT, CauseKind.PROOF_OF_DEATH, CauseKind.GRAY_FAILURE))
                .setStrict(true)
                .build();
        admin.readHistory(request, reply -> fencings.addAndGet(reply.getChangesCount()))
                .toCompletableFuture()
                .join();
        return fencings.get();
    }

    void await(String what, BooleanSupplier condition) {
        launcher.await(what, condition);
    }

    /** Stops all processes, and deletes their files unless {@code KEEP_LOGS} is set. */
    void finish() throws IOException {
        close();
        if (System.getenv("KEEP_LOGS") == null) {
            FileTree.delete(directory);
        } else {
            System.err.println("The logs are in " + directory);
        }
    }

    @Override
    public void close() {
        admin.close();
        brokers.forEach(jvm -> jvm.process().close());
        voters.forEach(ManagedProcess::kill);
    }
}
