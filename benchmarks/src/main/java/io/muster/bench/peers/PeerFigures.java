package io.muster.bench.peers;

import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Puts a new cluster of one system through the steps of {@link PeerComparison}. Not thread-safe. */
final class PeerFigures {
    private static final Duration IDLE_WARM_UP = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofSeconds(10);
    /** A node that continues may need this long to learn that it has lost its partitions. */
    private static final long AFTER_PAUSE_MS = 2_500;

    private static final String GRACE_PERIOD = "-Dbroker.lease.grace.ms=10000";
    private static final String TOKEN_FENCED = "-D" + MusterNode.TOKEN_FENCED + "=true";

    /** A row of the table. */
    enum Figure {
        MEMBER_KILL("kill -9 of a member: gap, ms"),
        FENCED_MEMBER_KILL("kill -9 of a member, token-fenced: gap, ms"),
        COORDINATOR_KILL("kill -9 of the coordinator's node: gap, ms"),
        FENCED_COORDINATOR_KILL("kill -9 of the coordinator's node, token-fenced: gap, ms"),
        RESTART("orderly restart of a member: gap, ms"),
        LONG_PAUSE("SIGSTOP for 10 s: gap, ms"),
        LONG_PAUSE_TWO_OWNERS("SIGSTOP for 10 s: partitions with two owners"),
        LONG_PAUSE_OVERLAP("SIGSTOP for 10 s: longest overlap, ms"),
        SHORT_PAUSE("SIGSTOP for 2 s: gap, ms"),
        SHORT_PAUSE_STARTS("SIGSTOP for 2 s: partitions started again"),
        GRACE_PAUSE("SIGSTOP for 2 s, with a grace period: gap, ms"),
        GRACE_PAUSE_STARTS("SIGSTOP for 2 s, with a grace period: partitions started again"),
        START("start of three nodes, ms"),
        START_CPU("start of three nodes: CPU time, ms"),
        IDLE_CPU("three idle nodes: % of one core", "%.1f"),
        IDLE_MEMORY("three idle nodes: resident memory, MB"),
        ZOOKEEPER_START("ZooKeeper: start and set-up, ms"),
        ZOOKEEPER_CPU("ZooKeeper, idle: % of one core", "%.1f"),
        ZOOKEEPER_MEMORY("ZooKeeper, idle: resident memory, MB");

        final String label;
        final String format;

        Figure(String label) {
            this(label, "%,.0f");
        }

        Figure(String label, String format) {
            this.label = label;
            this.format = format;
        }
    }

    final Peer peer;
    private final String classPath;
    private final Map<Figure, List<Double>> samples = new EnumMap<>(Figure.class);

    PeerFigures(Peer peer, String classPath) {
        this.peer = peer;
        this.classPath = classPath;
    }

    double[] samples(Figure figure) {
        return samples.getOrDefault(figure, List.of()).stream()
                .mapToDouble(Double::doubleValue)
                .toArray();
    }

    /** The directory stays if a step fails, because it holds the logs. */
    void measure(int kills) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("muster-peers");
        try (PeerCluster cluster = new PeerCluster(peer, classPath, directory)) {
            start(cluster);
            idle(cluster);
            shortPause(cluster, Figure.SHORT_PAUSE, Figure.SHORT_PAUSE_STARTS);
            restart(cluster);
            kill(cluster, kills, Figure.MEMBER_KILL, Figure.COORDINATOR_KILL);
            longPause(cluster);
        }
        if (peer == Peer.MUSTER) {
            Path second = Files.createDirectory(directory.resolve("grace"));
            try (PeerCluster cluster = new PeerCluster(peer, classPath, second, GRACE_PERIOD)) {
                cluster.start();
                shortPause(cluster, Figure.GRACE_PAUSE, Figure.GRACE_PAUSE_STARTS);
            }
            Path third = Files.createDirectory(directory.resolve("fenced"));
            try (PeerCluster cluster = new PeerCluster(peer, classPath, third, TOKEN_FENCED)) {
                cluster.start();
                kill(cluster, kills, Figure.FENCED_MEMBER_KILL, Figure.FENCED_COORDINATOR_KILL);
            }
        }
        FileTree.delete(directory);
    }

    private void start(PeerCluster cluster) throws IOException, InterruptedException {
        if (peer == Peer.HELIX) {
            long beganNs = System.nanoTime();
            cluster.startZooKeeper();
            addMs(Figure.ZOOKEEPER_START, System.nanoTime() - beganNs);
        }
        long beganNs = System.nanoTime();
        cluster.start();
        addMs(Figure.START, cluster.changedNs() - beganNs);
        addMs(Figure.START_CPU, cpuNs(nodes(cluster)));
        cluster.settle();
    }

    private void idle(PeerCluster cluster) throws IOException, InterruptedException {
        cluster.running().forEach(process -> process.rest(IDLE_WARM_UP.plus(IDLE)));
        Thread.sleep(IDLE_WARM_UP.toMillis());
        long nodesNs = cpuNs(nodes(cluster));
        long zooKeeperNs = cpuNs(cluster.zooKeeper());
        Thread.sleep(IDLE.toMillis());
        add(Figure.IDLE_CPU, 100.0 * (cpuNs(nodes(cluster)) - nodesNs) / IDLE.toNanos());
        add(Figure.IDLE_MEMORY, residentMb(nodes(cluster)));
        if (peer == Peer.HELIX) {
            add(Figure.ZOOKEEPER_CPU, 100.0 * (cpuNs(cluster.zooKeeper()) - zooKeeperNs) / IDLE.toNanos());
            add(Figure.ZOOKEEPER_MEMORY, residentMb(cluster.zooKeeper()));
        }
    }

    private void shortPause(PeerCluster cluster, Figure gap, Figure restarted) throws InterruptedException {
        cluster.settle();
        int starts = cluster.starts();
        addMs(gap, pause(cluster, Duration.ofSeconds(2)).gapNs());
        add(restarted, cluster.starts() - starts);
    }

    private void longPause(PeerCluster cluster) throws InterruptedException {
        cluster.settle();
        Coverage coverage = pause(cluster, Duration.ofSeconds(10));
        addMs(Figure.LONG_PAUSE, coverage.gapNs());
        add(Figure.LONG_PAUSE_TWO_OWNERS, coverage.withTwoOwners());
        addMs(Figure.LONG_PAUSE_OVERLAP, coverage.overlapNs());
    }

    private static Coverage pause(PeerCluster cluster, Duration time) throws InterruptedException {
        PeerProcess member = cluster.pick(false);
        long beganNs = System.nanoTime();
        member.pause(time);
        Thread.sleep(AFTER_PAUSE_MS);
        cluster.await("one owner for each partition", cluster::isServed);
        return cluster.coverageSince(beganNs);
    }

    /** Includes the moves back to the restarted node. */
    private void restart(PeerCluster cluster) throws InterruptedException {
        cluster.settle();
        PeerProcess member = cluster.pick(false);
        long beganNs = System.nanoTime();
        member.terminate();
        cluster.await("an exit", () -> member.log.hasEnded() && cluster.isServed());
        cluster.settle();
        addMs(Figure.RESTART, cluster.coverageSince(beganNs).gapNs());
    }

    private void kill(PeerCluster cluster, int runs, Figure member, Figure coordinator) throws InterruptedException {
        for (int run = 0; run < runs; run++) {
            kill(cluster, false, member);
            kill(cluster, true, coordinator);
        }
    }

    private void kill(PeerCluster cluster, boolean coordinator, Figure figure) throws InterruptedException {
        cluster.settle();
        PeerProcess victim = cluster.pick(coordinator);
        long beganNs = System.nanoTime();
        victim.kill();
        cluster.await("a failover", cluster::isServed);
        addMs(figure, cluster.coverageSince(beganNs).gapNs());
    }

    private static List<ProcessHandle> nodes(PeerCluster cluster) {
        return cluster.running().stream().map(PeerProcess::handle).toList();
    }

    private static long cpuNs(List<ProcessHandle> processes) {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    private static double residentMb(List<ProcessHandle> processes) throws IOException {
        long kilobytes = 0;
        for (ProcessHandle process : processes) {
            kilobytes += Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        }
        return kilobytes / 1024.0;
    }

    private void addMs(Figure figure, long ns) {
        add(figure, ns / 1e6);
    }

    private void add(Figure figure, double value) {
        samples.computeIfAbsent(figure, first -> new ArrayList<>()).add(value);
        System.err.printf("%s: %s: " + figure.format + "%n", peer.title, figure.label, value);
    }
}
