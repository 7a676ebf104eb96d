package io.muster.bench.kafka;

import io.muster.bench.BenchmarkProcesses;
import io.muster.client.Answers;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;

/** Processes on loopback that serve Kafka's protocol. The first three are voters too. Not thread-safe. */
abstract class ComparedCluster implements AutoCloseable {
    static final List<Integer> VOTERS = List.of(1, 2, 3);
    static final String HOST = "127.0.0.1";
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(200);

    /** The ports of a node. */
    enum Listener {
        CLIENTS,
        QUORUM,
        MUSTER
    }

    final BenchmarkProcesses launcher;
    private final FreePorts free = new FreePorts(new Random());
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, ManagedProcess> processes = new HashMap<>();
    private final Set<Integer> running = new TreeSet<>();

    ComparedCluster(Path directory) {
        this.launcher = new BenchmarkProcesses(directory, TIMEOUT);
    }

    /** Writes the node's config file and prepares its directories. */
    abstract void format(int node);

    abstract List<String> command(int node);

    abstract int controller();

    /** Requests that leaders return to a restarted node, where the system does not do that soon by itself. */
    abstract void rebalance();

    final int port(int node, Listener listener) {
        return ports.computeIfAbsent(node + " " + listener, unused -> free.next());
    }

    final String address(int node, Listener listener) {
        return HOST + ":" + port(node, listener);
    }

    final String bootstrap(Listener listener) {
        return eachVoter(node -> address(node, listener));
    }

    private static String eachVoter(IntFunction<String> text) {
        return VOTERS.stream().map(text::apply).collect(Collectors.joining(","));
    }

    final String config(int node) {
        return launcher.directory().resolve(node + ".properties").toString();
    }

    /** Stands for the node's disk: it has all of its files. */
    final Path disk(int node) {
        return launcher.directory().resolve("disk" + node);
    }

    /** Writes the settings that both systems share, and {@code own}. */
    final void writeConfig(int node, String own) {
        String shared = "node.id=" + node + "\nprocess.roles=" + (VOTERS.contains(node) ? "controller," : "")
                + "broker\ncontroller.quorum.voters=" + eachVoter(id -> id + "@" + address(id, Listener.QUORUM))
                + "\nlog.dir=" + disk(node).resolve("log") + "\n";
        try {
            Files.createDirectories(disk(node));
            Files.writeString(Path.of(config(node)), shared + own);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    final void start(int node) {
        processes.put(node, launcher.start(node, command(node), Map.of()));
        running.add(node);
    }

    /** Starts the formatted voters, and waits until each lists all as brokers. */
    final void startVoters() {
        VOTERS.forEach(this::start);
        awaitAll("three brokers", "", view -> view.brokers() == VOTERS.size());
    }

    final void kill(int node) {
        process(node).kill();
        running.remove(node);
    }

    /** Sends SIGTERM. */
    final void beginStop(int node) {
        process(node).terminate();
        running.remove(node);
    }

    /** Sends SIGTERM, and waits for the exit. */
    final void stop(int node) {
        beginStop(node);
        launcher.await("the exit of node " + node, () -> !process(node).isAlive());
    }

    /** Sends SIGSTOP. The node counts as down until it is resumed. */
    final void pause(int node) {
        process(node).pause();
        running.remove(node);
    }

    final void resume(int node) {
        process(node).resume();
        running.add(node);
    }

    private ManagedProcess process(int node) {
        return Objects.requireNonNull(processes.get(node));
    }

    final Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap(Listener.CLIENTS)));
    }

    /** With three replicas, of which a write needs two. */
    final void createTopic(String topic, int partitions) {
        NewTopic wanted = new NewTopic(topic, partitions, (short) 3).configs(Map.of("min.insync.replicas", "2"));
        try (Admin admin = admin()) {
            await(admin.createTopics(List.of(wanted)).all());
        }
    }

    static <T> T await(KafkaFuture<T> result) {
        return Answers.await(result.toCompletionStage());
    }

    /** Waits until only running nodes lead and are in sync. */
    final void awaitFailover(String topic) {
        awaitAll("a failover", topic, view -> view.isServedBy(running));
    }

    /** Waits until all replicas are in sync, and each running node has nearly its share of the leaders. */
    final void awaitRecovery(String topic) {
        awaitAll("replicas in sync", topic, TopicView::isInSync);
        rebalance();
        awaitAll("even leaders", topic, view -> view.isInSync() && view.isEven(running));
    }

    private void awaitAll(String what, String topic, Predicate<TopicView> condition) {
        for (int node : running) {
            launcher.await(what, () -> {
                if (!process(node).isAlive()) {
                    throw new IllegalStateException("Node " + node + " has exited; see " + launcher.log(node));
                }
                boolean holds = TopicView.ask(port(node, Listener.CLIENTS), topic)
                        .filter(condition)
                        .isPresent();
                if (!holds) {
                    SteadyProducer.sleep(POLL); // a broker pays for each answer
                }
                return holds;
            });
        }
    }

    @Override
    public void close() {
        processes.values().forEach(ManagedProcess::kill);
    }
}
