package io.muster.it.matrix;

import static org.awaitility.Awaitility.await;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.restart.BrokerRestarter;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartScope;
import io.muster.client.restart.RollingRestart;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Members with the four keys of the README and the default timeouts. Each declares and runs all applications. */
final class Cluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final String VOLUME = "node";

    /** The keys that differ from their defaults. {@link GuidesTest} compares the guides with them. */
    static final Map<String, String> SETTINGS = Map.of("broker.load.interval.ms", "1000");

    private final Path dir;
    private final int voters;
    private final PortBlock ports = PortBlock.claim(new Random());
    private final Map<Integer, Node> nodes = new ConcurrentSkipListMap<>();

    private final Map<Integer, String> volumes = new HashMap<>();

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

    void start(int... ids) {
        for (int id : ids) {
            Muster.Builder builder = Muster.builder()
                    .set("cluster.name", "matrix")
                    .set("node.id", "" + id)
                    .set(
                            "controller.quorum.voters",
                            eachVoter(voter -> voter + "@" + address(NodeKeys.LISTENER_PORT_DISTANCE + voter)))
                    .set(
                            "log.dir",
                            dir.resolve(volumes.getOrDefault(id, VOLUME) + "-" + id)
                                    .toString())
                    .shutdownHook(false)
                    .onFailure(exit -> failures.add("node " + id + " failed: " + exit.reason()));
            SETTINGS.forEach(builder::set);
            if (id > voters) {
                builder.set("listener", address(id));
            }
            builder.data(dataDirectory(id));
            Node node = new Node(id, failures::add);
            Map<String, Workload> workloads = new HashMap<>();
            for (Application application : applications) {
                builder.resource(application.name, application.spec);
                workloads.put(application.name, application.startOn(node));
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
        await().atMost(TIMEOUT)
                .until(() ->
                        Objects.requireNonNull(nodes.get(id)).muster().health().isReady());
    }

    private DataDirectory dataDirectory(int id) {
        try {
            return DataDirectory.forced(Files.createDirectories(dir.resolve("data-" + id)))
                    .storedExactly(applications.stream()
                            .flatMap(application -> application.stored(id).stream())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops these nodes at the same time. */
    void stop(Consumer<Muster> how, int... ids) {
        IntStream.of(ids)
                .mapToObj(id -> Objects.requireNonNull(nodes.remove(id)))
                .map(node -> CompletableFuture.runAsync(() -> how.accept(node.muster()), node.threads)
                        .whenComplete((done, e) -> node.endThreads()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** {@code muster restart run}, for all nodes. */
    RestartReport restartRun() {
        return restartRun(TIMEOUT);
    }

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

    @Override
    public void close() {
        admin.close();
        stop(Muster::kill, nodes.keySet().stream().mapToInt(id -> id).toArray());
        ports.close();
    }
}
