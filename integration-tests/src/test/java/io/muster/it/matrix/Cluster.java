package io.muster.it.matrix;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.restart.BrokerRestarter;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartScope;
import io.muster.client.restart.RollingRestart;
import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Members with the four keys of the README and the default timeouts. Each declares and runs all applications. */
final class Cluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A node that starts this long after the others is not part of a cold start, whose gates open at once. */
    static final Duration SETTLING = Duration.ofSeconds(12);

    static final String VOLUME = "node";

    /** The keys that differ from their defaults. {@link GuidesTest} compares the guides with them. */
    static final Map<String, String> SETTINGS = Map.of("broker.load.interval.ms", "1000");

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Path dir;
    private final int voters;
    private final PortBlock ports = PortBlock.claim(new Random());
    private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();

    private final Map<Integer, String> volumes = new HashMap<>();
    private @Nullable Muster controller;

    final List<Application> applications;
    final List<String> failures = new CopyOnWriteArrayList<>();
    final MusterAdmin admin;

    Cluster(Path dir, int voters, List<Application> applications) {
        this.dir = dir;
        this.voters = voters;
        this.applications = applications;
        this.admin = MusterAdmin.connect(eachVoter(this::address), TIMEOUT);
    }

    private String address(int port) {
        return PortBlock.HOST + ":" + ports.port(port);
    }

    private String eachVoter(IntFunction<String> text) {
        return IntStream.rangeClosed(1, voters).mapToObj(text).collect(Collectors.joining(","));
    }

    private Muster.Builder builder(int id) {
        Muster.Builder builder = Muster.builder()
                .set("cluster.name", "matrix")
                .set("node.id", "" + id)
                .set(
                        "controller.quorum.voters",
                        eachVoter(voter -> voter + "@" + address(NodeKeys.LISTENER_PORT_DISTANCE + voter)))
                .set(
                        "log.dir",
                        dir.resolve(volumes.getOrDefault(id, VOLUME) + "-" + id).toString())
                .shutdownHook(false)
                .onFailure(exit -> failures.add("node " + id + " failed: " + exit.reason()));
        SETTINGS.forEach(builder::set);
        return id > voters ? builder.set("listener", address(id)) : builder;
    }

    /** Starts voter 1 without a broker. It is not one of the {@link #nodes}. */
    void startController() {
        controller = builder(1).set("process.roles", "controller").join(Application.workload(ownership -> () -> {}));
    }

    /** Restarts the dedicated controller when all leases have expired. */
    void restartController(Consumer<Muster> stop) {
        stop.accept(Objects.requireNonNull(controller));
        await(
                "no ownership is valid",
                () -> applications.stream()
                        .allMatch(each -> each.ledger.owners().isEmpty()));
        idle(Duration.ofSeconds(2));
        startController();
    }

    void start(int... ids) {
        for (int id : ids) {
            Muster.Builder builder = builder(id);
            builder.data(dataDirectory(id));
            Node node = new Node(id, failures::add);
            Map<String, Workload> workloads = new HashMap<>();
            for (Application application : applications) {
                application.declareOn(builder, node, workloads);
            }
            node.joined(builder.join(Workloads.byResource(workloads)));
            nodes.put(id, node);
        }
    }

    /** Restarts a node on another directory, and waits until it is ready. */
    void restartOn(String volume, int id) {
        stop(Muster::close, id);
        volumes.put(id, volume);
        start(id);
        await("node " + id + " is ready", Objects.requireNonNull(nodes.get(id))::isReady);
    }

    private DataDirectory dataDirectory(int id) {
        try {
            DataDirectory data = DataDirectory.forced(Files.createDirectories(dir.resolve("data-" + id)));
            List<Partition> stored = applications.stream()
                    .flatMap(application -> application.stored(id).stream())
                    .toList();
            return Api.HAS_STORED_EXACTLY ? data.storedExactly(stored) : data;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops these nodes at the same time. */
    void stop(Consumer<Muster> how, int... ids) {
        List<Node> stopping = IntStream.of(ids)
                .mapToObj(id -> Objects.requireNonNull(nodes.remove(id)))
                .toList();
        stopping.forEach(node -> node.isStopping = true);
        stopping.stream()
                .map(node -> CompletableFuture.runAsync(() -> how.accept(node.muster()), node.threads)
                        .whenComplete((done, e) -> node.endThreads()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void set(ConfigKey<?> key, long value) {
        Answers.await(admin.setSettings(SetSettingsRequest.newBuilder()
                .addChanges(SettingChange.newBuilder().setKey(key.name()).setValue("" + value))
                .build()));
    }

    /** Throws unless {@link #restartRun} reaches all nodes. */
    void restartAll(Duration limit) {
        RestartReport report = restartRun(limit);
        require(report.end() == RestartReport.End.DONE, report.reason());
    }

    /** {@code muster restart run}, for all nodes. */
    RestartReport restartRun(Duration limit) {
        RestartPlan plan = RestartPlan.of(
                Answers.await(admin.listBrokers()),
                Answers.await(admin.describeQuorum()),
                new RestartScope(Set.of(), Set.of(), 1));
        BrokerRestarter restarter = (broker, timeout) -> {
            stop(Muster::close, broker.getId());
            start(broker.getId());
        };
        return new RollingRestart(admin, restarter, (step, ids, waitsFor) -> {}, limit).run(plan);
    }

    Collection<Node> nodes() {
        return nodes.values();
    }

    /** How many partitions each node leads. */
    List<Long> leaderships(Application application) {
        Collection<Ownership> owners = application.ledger.owners().values();
        return nodes().stream()
                .map(node -> owners.stream()
                        .filter(owner -> owner.nodeId() == node.id)
                        .count())
                .toList();
    }

    boolean isEven(Application application) {
        List<Long> counts = leaderships(application);
        return application.isServed() && Collections.max(counts) - Collections.min(counts) <= 1;
    }

    /** Also creates the resources, because 0.3.0 can refuse a declaration while it founds the cluster. */
    void awaitFirstOwners() {
        await("all nodes are ready", () -> nodes().stream().allMatch(Node::isReady));
        applications.stream()
                .filter(each -> !each.isElection())
                .forEach(each -> Answers.await(admin.ensureResource(each.name, each.spec)));
        await("all partitions are served", () -> applications.stream().allMatch(Application::isServed));
    }

    boolean passesProbes() {
        return nodes().stream().allMatch(Node::passesProbe);
    }

    /** Returns false if the condition did not hold in time. */
    static boolean within(Duration limit, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNs >= limit.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    /** Lets time pass, where that is part of the event. */
    static void idle(Duration time) {
        within(time, () -> false);
    }

    static void await(String what, BooleanSupplier condition) {
        require(within(TIMEOUT, condition), "timed out waiting until " + what);
    }

    static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalStateException(problem);
        }
    }

    @Override
    public void close() {
        admin.close();
        stop(Muster::kill, nodes.keySet().stream().mapToInt(id -> id).toArray());
        if (controller != null) {
            controller.kill();
        }
        ports.close();
    }
}
