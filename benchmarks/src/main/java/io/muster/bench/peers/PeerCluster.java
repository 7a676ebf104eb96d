package io.muster.bench.peers;

import static io.muster.bench.peers.PeerApplication.PARTITIONS;

import io.muster.bench.BenchmarkProcesses;
import io.muster.bench.cluster.LineProcess;
import io.muster.bench.kafka.Jvm;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Three nodes of one system on loopback, with a supervisor and a client. Not thread-safe. */
final class PeerCluster implements AutoCloseable {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** Helix balances by hashing, so its nodes never have exactly their share. */
    private static final int PARTITIONS_MIN = PARTITIONS / NODES.size() * 4 / 5;

    private static final long STABLE_NS = 2_000_000_000L;
    /** The longest heartbeat interval of the three systems. */
    private static final int PHASE_MS = 1_000;

    private static final long RETRY_MS = 100;

    private final Peer peer;
    private final Jvm jvm;
    private final BenchmarkProcesses launcher;
    private final Random random = new Random();
    private final PortBlock ports = PortBlock.claim(random);
    private final List<String> addresses = NODES.stream()
            .map(node -> PortBlock.HOST + ":" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + node))
            .toList();
    private final ZooKeeperEnsemble zooKeeper = new ZooKeeperEnsemble();
    private final ScheduledExecutorService client =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("client"));
    /** Oldest first, including those that have ended. */
    private final List<PeerProcess> processes = new CopyOnWriteArrayList<>();

    PeerCluster(Peer peer, String classPath, Path directory, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("-Dlogback.configurationFile=io/muster/bench/peers/logback.xml");
        this.peer = peer;
        this.jvm = new Jvm(classPath, all);
        this.launcher = new BenchmarkProcesses(directory, TIMEOUT);
    }

    void startZooKeeper() throws IOException {
        zooKeeper.start(launcher, jvm, addresses);
    }

    List<ProcessHandle> zooKeeper() {
        return zooKeeper.handles();
    }

    /** Starts the nodes, and waits until all partitions are served. */
    void start() {
        NODES.forEach(this::start);
        await("the start", () -> {
            if (running().size() < NODES.size()) {
                throw new IllegalStateException("A node has exited; see the logs in " + launcher.directory());
            }
            return isServed();
        });
        var unused = client.scheduleWithFixedDelay(this::requestUnserved, 0, RETRY_MS, TimeUnit.MILLISECONDS);
    }

    private void start(int node) {
        List<String> arguments = new ArrayList<>(List.of(
                peer.mainClass, Integer.toString(node), launcher.directory().toString()));
        arguments.addAll(addresses);
        arguments.addAll(0, peer.jvmFlags);
        try {
            List<String> command = jvm.command(arguments.toArray(String[]::new));
            processes.add(new PeerProcess(node, new LineProcess(command, launcher.log(processes.size() + 1))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Pekko starts an entity only for a request. The other systems ignore it. */
    private void requestUnserved() {
        List<PeerProcess> reachable =
                processes.stream().filter(PeerProcess::takesRequests).toList();
        BitSet unserved = workingOn(reachable);
        unserved.flip(0, PARTITIONS);
        if (!reachable.isEmpty() && !unserved.isEmpty()) {
            reachable.get(0).request(unserved);
        }
    }

    private static BitSet workingOn(List<PeerProcess> some) {
        BitSet working = new BitSet();
        some.forEach(process -> working.or(process.log.working()));
        return working;
    }

    List<PeerProcess> running() {
        return processes.stream().filter(process -> !process.log.hasEnded()).toList();
    }

    /** True if each partition has exactly one owner. */
    boolean isServed() {
        List<PeerProcess> running = running();
        int owners = running.stream()
                .mapToInt(process -> process.log.working().cardinality())
                .sum();
        return owners == PARTITIONS && workingOn(running).cardinality() == PARTITIONS;
    }

    /** When a partition last started or stopped. */
    long changedNs() {
        return processes.stream()
                .mapToLong(process -> process.log.changedNs())
                .max()
                .orElseThrow();
    }

    /** Restarts the nodes that have ended, and waits until the cluster is even and stable. */
    void settle() throws InterruptedException {
        await("an even cluster", () -> {
            for (int node : NODES) {
                if (running().stream().noneMatch(process -> process.node == node)) {
                    processes.stream().filter(process -> process.node == node).forEach(PeerProcess::kill);
                    start(node);
                }
            }
            return isServed() && running().stream().allMatch(PeerCluster::hasShare) && isStable();
        });
        Thread.sleep(random.nextInt(PHASE_MS)); // a fault must not always hit the same phase of a timer
    }

    private static boolean hasShare(PeerProcess process) {
        return process.isUp() && process.log.working().cardinality() >= PARTITIONS_MIN;
    }

    private boolean isStable() {
        return System.nanoTime() - changedNs() > STABLE_NS;
    }

    /** The node that assigns the partitions, or the oldest other one. */
    PeerProcess pick(boolean coordinator) throws InterruptedException {
        List<PeerProcess> coordinators = new ArrayList<>();
        for (PeerProcess process : running()) {
            if (process.coordinates(TIMEOUT)) {
                coordinators.add(process);
            }
        }
        if (coordinators.size() != 1) {
            throw new IllegalStateException("A stable cluster has " + coordinators.size()
                    + " coordinators; see the logs in " + launcher.directory());
        }
        return running().stream()
                .filter(process -> coordinators.contains(process) == coordinator)
                .findFirst()
                .orElseThrow();
    }

    /** How many partitions all processes have started. */
    int starts() {
        return processes.stream().mapToInt(PeerProcess::starts).sum();
    }

    Coverage coverageSince(long fromNs) {
        return Coverage.of(
                processes.stream().map(process -> process.log).toList(), PARTITIONS, fromNs, System.nanoTime());
    }

    void await(String what, BooleanSupplier condition) {
        launcher.await(what + " (" + peer.title + ")", condition);
    }

    @Override
    public void close() {
        client.shutdownNow();
        processes.forEach(PeerProcess::kill);
        zooKeeper.close();
        ports.close();
    }
}
