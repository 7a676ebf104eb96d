package io.muster.it.faults;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.history.FaultPeriod;
import io.muster.it.lab.WallClock;
import io.muster.it.store.PrepareFault;
import io.muster.it.store.StoreFiles;
import io.muster.testkit.process.InjectedFault;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.NetworkLab.Direction;
import io.muster.testkit.process.NetworkLab.Refusal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Schedules faults on three threads: processes (with their clocks and directories), network and application. The seed determines
 * the faults and their durations. Every fault is reverted. {@link #stop} and the counts are thread-safe.
 */
final class Nemesis {
    private static final int REST_MIN_MS = 300;
    private static final int REST_MAX_MS = 2_000;
    private static final int HOLD_MIN_MS = 400;
    private static final int HOLD_MAX_MS = 5_000;
    private static final int SLOW_KBIT_MIN = 200;
    private static final int SLOW_KBIT_MAX = 2_000;

    /** A node that was started is given this long to listen before the next fault, so that not all time goes into starts. */
    private static final int LISTENS_MS_MAX = 20_000;

    private static final int LISTENS_STEP_MS = 100;

    /** One in this many faults of processes is a voter change. Left to chance, a short run might have none. */
    private static final int VOTER_CHANGE_EVERY = 5;

    private static final List<FaultKind> TO_PROCESSES = List.of(
            FaultKind.KILL,
            FaultKind.KILL,
            FaultKind.KILL,
            FaultKind.PAUSE,
            FaultKind.PAUSE,
            FaultKind.PAUSE,
            FaultKind.RESTART,
            FaultKind.RESTART,
            FaultKind.CLOCK,
            FaultKind.CLOCK,
            FaultKind.CLOCK,
            FaultKind.COPY_DIRECTORY,
            FaultKind.PUT_BACK,
            FaultKind.LOST_DISK,
            FaultKind.REVOKE,
            FaultKind.VERSION,
            FaultKind.VERSION,
            FaultKind.VERSION,
            FaultKind.DIFFERING_SETTINGS,
            FaultKind.INTERRUPTED_CLOSE,
            FaultKind.KILL_ALL);
    private static final List<FaultKind> TO_NETWORK = List.of(
            FaultKind.ISOLATE,
            FaultKind.SPLIT,
            FaultKind.PARTIAL,
            FaultKind.MUTE,
            FaultKind.DEAF,
            FaultKind.ONE_WAY,
            FaultKind.FLAP,
            FaultKind.REJECT_PORT,
            FaultKind.REJECT_PORT,
            FaultKind.REJECT_PORT,
            FaultKind.SLOW);
    private static final List<FaultKind> TO_APPLICATION =
            List.of(FaultKind.PREPARE_FAILS, FaultKind.PREPARE_SLOW, FaultKind.PREPARE_HANGS);

    private final long seed;
    private final NetworkLab lab;
    private final ProcessCluster cluster;
    private final List<NodeProcess> nodes;
    private final StoreFiles store;
    private final DirectoryFaults directories;
    private final Maintenance maintenance;
    private final VoterChanges voterChanges;
    private final Map<Integer, WallClock> clocks;
    private final boolean canSlowLinks;
    private final String cannotReject;
    private volatile long startNanos;
    private volatile boolean hasFailed;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> lanes = new ArrayList<>();
    private final Map<FaultKind, Integer> done = new EnumMap<>(FaultKind.class);
    private final List<FaultPeriod> periods = Collections.synchronizedList(new ArrayList<>());
    private final List<String> diary = Collections.synchronizedList(new ArrayList<>());
    private final List<String> surprises = Collections.synchronizedList(new ArrayList<>());

    /**
     * @param clocks by node id; empty if clocks cannot be set off here
     * @param earlier the distribution of an earlier version, if nodes change between it and this one
     */
    Nemesis(
            long seed,
            NetworkLab lab,
            ProcessCluster cluster,
            StoreFiles store,
            Map<Integer, WallClock> clocks,
            Optional<Path> earlier) {
        this.seed = seed;
        this.lab = lab;
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.store = store;
        this.directories = new DirectoryFaults(cluster, this, store);
        this.maintenance = new Maintenance(cluster, this, earlier);
        this.voterChanges = new VoterChanges(cluster, this, directories);
        this.cannotReject = lab.cannotReject().orElse("");
        this.clocks = clocks;
        this.canSlowLinks = lab.canSlowLinks();
    }

    boolean canSlowLinks() {
        return canSlowLinks;
    }

    /** Why no port is made to refuse; empty if some are. */
    String cannotReject() {
        return cannotReject;
    }

    VoterChanges voterChanges() {
        return voterChanges;
    }

    /** True if a fault could not be injected or repaired, so the cluster need not converge. */
    boolean hasFailed() {
        return hasFailed;
    }

    void start(Duration planned) {
        startNanos = System.nanoTime();
        maintenance.finishUpgradeFrom(startNanos + planned.toNanos() / 3);
        lane("nemesis-processes", TO_PROCESSES, true, new Random(seed));
        lane("nemesis-network", TO_NETWORK, false, new Random(seed + 1));
        lane("nemesis-application", TO_APPLICATION, false, new Random(seed + 2));
    }

    private void lane(String name, List<FaultKind> kinds, boolean changesVoters, Random random) {
        Thread lane = new Thread(
                () -> {
                    for (int turn = 0; !rest(REST_MIN_MS + random.nextInt(REST_MAX_MS - REST_MIN_MS)); turn++) {
                        FaultKind kind = changesVoters && turn % VOTER_CHANGE_EVERY == 0
                                ? FaultKind.CHANGE_VOTERS
                                : kinds.get(random.nextInt(kinds.size()));
                        if (changesVoters && maintenance.isFinishingUpgrade()) {
                            kind = FaultKind.VERSION;
                        }
                        if (isPossible(kind)) {
                            runFault(kind, random);
                        }
                    }
                },
                name);
        lane.setUncaughtExceptionHandler((t, e) -> {
            surprises.add(name + " ended: " + e);
            hasFailed = true;
        });
        lane.setDaemon(true);
        lanes.add(lane);
        lane.start();
    }

    private boolean isPossible(FaultKind kind) {
        return switch (kind) {
            case CLOCK -> !clocks.isEmpty();
            case VERSION -> maintenance.changesVersions();
            // these need this version on every node
            case REVOKE, LOST_DISK, CHANGE_VOTERS -> !maintenance.changesVersions();
            case SLOW -> canSlowLinks;
            case REJECT_PORT -> cannotReject.isEmpty();
            default -> true;
        };
    }

    /** Stops injecting faults, and returns when the last fault is healed and every node runs. */
    void stop() throws InterruptedException {
        stopped.countDown();
        for (Thread lane : lanes) {
            lane.join();
        }
        nodes.forEach(this::expectAlive);
        note("all is healed");
    }

    /** The number of faults of processes and of the network. */
    int faults() {
        synchronized (done) {
            return done.entrySet().stream()
                    .filter(kind -> !TO_APPLICATION.contains(kind.getKey()))
                    .mapToInt(Map.Entry::getValue)
                    .sum();
        }
    }

    Map<FaultKind, Integer> byKind() {
        synchronized (done) {
            return new EnumMap<>(done);
        }
    }

    /** The faults that have ended. */
    List<FaultPeriod> periods() {
        return List.copyOf(periods);
    }

    /** A readable timeline of the faults. */
    List<String> diary() {
        return List.copyOf(diary);
    }

    /** Unexpected events, such as a node exit or a failed injection. */
    List<String> surprises() {
        return List.copyOf(surprises);
    }

    void surprise(String what) {
        surprises.add(what);
    }

    void note(String what) {
        diary.add("%6.1f s  %s".formatted((System.nanoTime() - startNanos) / 1e9, what));
    }

    /** Waits; true if it is time to stop. */
    boolean rest(long ms) {
        try {
            return stopped.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void runFault(FaultKind kind, Random random) {
        int holdMs = HOLD_MIN_MS + random.nextInt(HOLD_MAX_MS - HOLD_MIN_MS);
        NodeProcess node = victim(kind, random);
        List<Direction> links = links(kind, node.id(), random);
        long began = System.nanoTime();
        try {
            inject(kind, node, links, holdMs, random);
        } finally {
            periods.add(new FaultPeriod(
                    kind.name(),
                    began,
                    System.nanoTime(),
                    impaired(kind, node.id()),
                    links.stream().map(link -> Set.of(link.from(), link.to())).collect(Collectors.toSet())));
        }
        synchronized (done) {
            done.merge(kind, 1, Integer::sum);
        }
    }

    /** Runs a part of a fault, and records that only during this part the node may be unable to vote. */
    void whileDown(FaultKind kind, NodeProcess node, Runnable part) {
        long began = System.nanoTime();
        try {
            part.run();
        } finally {
            periods.add(new FaultPeriod(kind.name(), began, System.nanoTime(), Set.of(node.id()), Set.of()));
        }
    }

    private NodeProcess victim(FaultKind kind, Random random) {
        List<NodeProcess> candidates = switch (kind) {
            case COPY_DIRECTORY -> nodes.subList(cluster.voters().size(), nodes.size());
            case PUT_BACK, LOST_DISK, DIFFERING_SETTINGS -> voterChanges.voters();
            default -> nodes;
        };
        return candidates.get(random.nextInt(candidates.size()));
    }

    /** The directions in which a fault drops, refuses or delays packets. */
    private List<Direction> links(FaultKind kind, int id, Random random) {
        return switch (kind) {
            case ISOLATE, FLAP, SLOW -> Direction.between(List.of(id), others(id));
            case MUTE -> Direction.oneWay(List.of(id), others(id));
            case DEAF -> Direction.oneWay(others(id), List.of(id));
            case SPLIT -> {
                List<Integer> shuffled = new ArrayList<>(ids());
                Collections.shuffle(shuffled, random);
                int at = 1 + random.nextInt(shuffled.size() - 1);
                yield Direction.between(shuffled.subList(0, at), shuffled.subList(at, shuffled.size()));
            }
            case PARTIAL -> Direction.between(List.of(id), List.of(other(id, random)));
            case ONE_WAY -> Direction.oneWay(List.of(id), List.of(other(id, random)));
            case REJECT_PORT ->
                Direction.oneWay(random.nextBoolean() ? others(id) : List.of(other(id, random)), List.of(id));
            default -> List.of();
        };
    }

    /** The nodes that may be unable to vote during a fault. */
    private Set<Integer> impaired(FaultKind kind, int id) {
        return switch (kind) {
            case KILL_ALL -> Set.copyOf(ids());
            case KILL,
                    RESTART,
                    PAUSE,
                    COPY_DIRECTORY,
                    PUT_BACK,
                    LOST_DISK,
                    REVOKE,
                    DIFFERING_SETTINGS,
                    INTERRUPTED_CLOSE -> Set.of(id);
            default -> Set.of();
        };
    }

    private void inject(FaultKind kind, NodeProcess node, List<Direction> links, int holdMs, Random random) {
        switch (kind) {
            case KILL -> kill(List.of(node), holdMs);
            case KILL_ALL -> kill(nodes, holdMs / 4);
            case RESTART -> restart(node);
            case PAUSE -> pause(node, holdMs);
            case CLOCK -> stepClock(node.id(), holdMs, random);
            case ISOLATE, MUTE, DEAF, SPLIT, PARTIAL, ONE_WAY -> cut(kind, holdMs, links);
            case FLAP -> flap(node.id(), links, random);
            case SLOW -> slow(node.id(), holdMs, random);
            case REJECT_PORT -> reject(node, links, holdMs, random);
            case COPY_DIRECTORY -> directories.copy(node, holdMs);
            case PUT_BACK -> directories.putBack(node, holdMs);
            case LOST_DISK -> {
                directories.loseDisk(node);
                voterChanges.awaitAgreement();
                note("voter " + node.id() + " votes again");
            }
            case CHANGE_VOTERS -> voterChanges.next(random, holdMs);
            case REVOKE -> maintenance.revoke(node, holdMs);
            case VERSION -> maintenance.changeVersion(node);
            case DIFFERING_SETTINGS -> directories.differ(node, random, holdMs);
            case INTERRUPTED_CLOSE -> directories.closeInterrupted(node, holdMs);
            case PREPARE_FAILS -> breakPrepare(PrepareFault.FAILS, node, holdMs, random);
            case PREPARE_SLOW -> breakPrepare(PrepareFault.SLOW, node, holdMs, random);
            case PREPARE_HANGS -> breakPrepare(PrepareFault.HANGS, node, holdMs, random);
        }
    }

    private List<Integer> ids() {
        return nodes.stream().map(NodeProcess::id).toList();
    }

    private List<Integer> others(int id) {
        return ids().stream().filter(i -> i != id).toList();
    }

    private int other(int id, Random random) {
        List<Integer> others = others(id);
        return others.get(random.nextInt(others.size()));
    }

    // ---- processes

    void expectAlive(NodeProcess node) {
        if (!node.isAlive()) {
            surprises.add(
                    "node " + node.id() + " exited unexpectedly, exit code " + node.awaitExit(1) + "\n" + node.tail());
            node.start();
        }
    }

    void kill(List<NodeProcess> victims, int holdMs) {
        victims.forEach(this::expectAlive);
        note("kill -9 of " + names(victims) + ", back after " + holdMs + " ms");
        InjectedFault.kill(victims).during(() -> rest(holdMs));
        victims.forEach(this::awaitListening);
    }

    void awaitListening(NodeProcess node) {
        long began = System.nanoTime();
        while (node.isAlive() && !listens(node) && !rest(LISTENS_STEP_MS)) {
            if (System.nanoTime() - began > TimeUnit.MILLISECONDS.toNanos(LISTENS_MS_MAX)) {
                return;
            }
        }
    }

    private static boolean listens(NodeProcess node) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.host(), node.rpcPort()), LISTENS_STEP_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void restart(NodeProcess node) {
        expectAlive(node);
        note("SIGTERM to node " + node.id());
        int exit = node.stop();
        if (exit != 0 && exit != 143) {
            surprises.add("node " + node.id() + " exited with code " + exit + " after SIGTERM\n" + node.tail());
        }
        note("node " + node.id() + " has stopped, and starts");
        node.start();
        awaitListening(node);
    }

    private void pause(NodeProcess node, int holdMs) {
        expectAlive(node);
        note("node " + node.id() + " is stopped for " + holdMs + " ms");
        InjectedFault.pause(node).during(() -> rest(holdMs));
    }

    private void stepClock(int id, int holdMs, Random random) {
        WallClock clock = clocks.get(id);
        if (clock == null) {
            return;
        }
        Duration step = Duration.ofSeconds((random.nextBoolean() ? 1 : -1) * (1L + random.nextInt(86_400)));
        note("the wall clock of node " + id + " steps by " + step + " for " + holdMs + " ms");
        clock.set(step);
        rest(holdMs);
        clock.set(Duration.ZERO);
    }

    private static String names(List<NodeProcess> some) {
        return some.stream().map(n -> "node " + n.id()).toList().toString();
    }

    // ---- application

    /** Lasts twice as long as other faults, so that it often spans a restart or a change of leader. */
    private void breakPrepare(PrepareFault fault, NodeProcess node, int holdMs, Random random) {
        List<NodeProcess> victims = random.nextInt(3) == 0 ? nodes : List.of(node);
        note("prepare on " + names(victims) + ": " + fault + " for " + 2 * holdMs + " ms");
        victims.forEach(victim -> store.setFault(victim.id(), fault));
        rest(2L * holdMs);
        victims.forEach(victim -> store.setFault(victim.id(), PrepareFault.NONE));
    }

    // ---- network

    private void cut(FaultKind kind, int holdMs, List<Direction> directions) {
        note(kind + " for " + holdMs + " ms: "
                + directions.stream().map(d -> d.from() + ">" + d.to()).toList());
        InjectedFault.cut(lab, directions).during(() -> rest(holdMs));
    }

    /** Rejects one port only: rejecting all of a node's traffic is indistinguishable from its death. */
    private void reject(NodeProcess node, List<Direction> directions, int holdMs, Random random) {
        boolean raft = cluster.isVoter(node.id()) && random.nextBoolean();
        int port = raft ? cluster.raftPort(node.id()) : node.rpcPort();
        List<Integer> askers = directions.stream().map(Direction::from).toList();
        Refusal refusal = random.nextBoolean() ? Refusal.RESET : Refusal.ICMP;
        boolean breaks = random.nextBoolean();
        note("the %s port of node %d refuses %s by %s for %d ms%s"
                .formatted(
                        raft ? "Raft" : "gRPC",
                        node.id(),
                        askers,
                        refusal,
                        holdMs,
                        breaks ? ", and open connections are reset" : ""));
        directions.forEach(direction -> lab.reject(direction, port, refusal));
        if (breaks) {
            directions.forEach(direction -> lab.breakConnections(direction, port));
        }
        rest(holdMs);
        directions.forEach(direction -> lab.accept(direction, port));
    }

    private void flap(int id, List<Direction> directions, Random random) {
        int times = 3 + random.nextInt(6);
        note("the link of node " + id + " flaps " + times + " times");
        IntStream.range(0, times).forEach(i -> {
            InjectedFault.cut(lab, directions).during(() -> rest(50 + random.nextInt(300)));
            rest(50 + random.nextInt(300));
        });
    }

    private void slow(int id, int holdMs, Random random) {
        int kbit = SLOW_KBIT_MIN + random.nextInt(SLOW_KBIT_MAX - SLOW_KBIT_MIN);
        note("node " + id + " has " + kbit + " kbit/s for " + holdMs + " ms");
        lab.slowDown(id, kbit);
        rest(holdMs);
        lab.speedUp(id);
    }
}
