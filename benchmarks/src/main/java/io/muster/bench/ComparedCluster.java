package io.muster.bench;

import io.muster.config.ports.FreePorts;
import io.muster.testkit.process.ManagedProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three processes on loopback, each both voter and broker, of one of the systems that {@link KafkaComparison} measures. */
abstract class ComparedCluster implements AutoCloseable {
    static final List<Integer> NODES = List.of(1, 2, 3);
    static final String HOST = "127.0.0.1";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration IDLE_SAMPLE = Duration.ofSeconds(3);

    private final Path directory;
    private final int[] ports;
    final BenchmarkProcesses launcher;
    private final Map<Integer, ManagedProcess> processes = new HashMap<>();

    ComparedCluster(Path directory) {
        this.directory = directory;
        this.launcher = new BenchmarkProcesses(directory, TIMEOUT);
        FreePorts free = new FreePorts(new Random());
        this.ports = IntStream.range(0, 2 * NODES.size()).map(i -> free.next()).toArray();
    }

    /** Writes the node's config file and formats its directory. */
    abstract void format(int node);

    abstract List<String> command(int node);

    /** Blocks until the three brokers may own partitions. */
    abstract void awaitBrokers();

    abstract int controller();

    /** Creates a resource or topic, and retries while there is no controller. Each caller has one request at a time. */
    abstract CompletionStage<?> create(int caller, String name, int partitions, int replicas);

    /** How many partitions each node leads, as a client sees it. */
    abstract Map<Integer, Integer> leaders(String name);

    /** Requests that leaders return to a restarted node, where the system does not do that soon by itself. */
    abstract void rebalance();

    final int brokerPort(int node) {
        return ports[node - 1];
    }

    final int quorumPort(int node) {
        return ports[NODES.size() + node - 1];
    }

    final String voters() {
        return join(node -> node + "@" + HOST + ":" + quorumPort(node));
    }

    static String join(IntFunction<String> ofNode) {
        return NODES.stream().map(ofNode::apply).collect(Collectors.joining(","));
    }

    final String config(int node) {
        return directory.resolve(node + ".properties").toString();
    }

    /** Writes the settings that both systems share, and {@code own}. */
    final void writeConfig(int node, String own) {
        String shared = "node.id=" + node + "\nprocess.roles=controller,broker\ncontroller.quorum.voters=" + voters()
                + "\nlog.dir=" + directory.resolve("data" + node) + "\n";
        try {
            Files.writeString(Path.of(config(node)), shared + own);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final void start(int node) {
        processes.put(node, launcher.start(node, command(node), Map.of()));
    }

    final void kill(int node) {
        Objects.requireNonNull(processes.remove(node)).kill();
    }

    final List<Integer> running() {
        return NODES.stream().filter(processes::containsKey).toList();
    }

    /** Waits until the nodes together use less than half a core, so that no step pays for the one before. */
    final void awaitIdle() {
        await("idle nodes", () -> {
            Duration before = cpuTime();
            LockSupport.parkNanos(IDLE_SAMPLE.toNanos());
            return cpuTime().minus(before).compareTo(IDLE_SAMPLE.dividedBy(2)) < 0;
        });
    }

    private Duration cpuTime() {
        return processes.values().stream()
                .flatMap(node -> node.process().stream())
                .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    final void await(String what, BooleanSupplier condition) {
        launcher.await(what, condition);
    }

    @Override
    public void close() {
        running().forEach(this::kill);
    }
}
