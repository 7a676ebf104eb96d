package io.muster.cli.demo;

import io.muster.cli.demo.DemoSettings.Fault;
import io.muster.cli.demo.DemoSettings.Victim;
import io.muster.cli.local.ClusterView;
import io.muster.cli.local.LocalCluster;
import io.muster.cli.local.LocalNode;
import io.muster.cli.output.Narrator;
import io.muster.cli.output.Table;
import io.muster.client.ResourceSpec;
import io.muster.config.BrokerKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Cause;
import io.muster.net.HostPort;
import io.muster.net.Loopback;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.testkit.process.InjectedFault;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.NetworkLab.Direction;
import io.muster.testkit.witness.WitnessSink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the demo from start to finish. Used by one thread. */
final class Demo {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration WORK_LIMIT = Duration.ofSeconds(60);
    /** Time allowed beyond the session timeout: for an election, the decision, and slow machines. */
    private static final Duration FAILOVER_SLACK = Duration.ofSeconds(20);

    private static final long POLL_MS = 50;

    private final DemoSettings settings;
    private final Narrator narrator;

    Demo(DemoSettings settings, Narrator narrator) {
        this.settings = settings;
        this.narrator = narrator;
    }

    /**
     * Runs it.
     *
     * @param onReport receives the outcome; called before {@code --keep} waits for Ctrl-C
     * @throws MusterException with a message for the user if a step fails or the cluster does not converge
     */
    void run(Consumer<Report> onReport) throws InterruptedException, IOException {
        if (settings.ipv6() && !Loopback.hasIpv6()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "This machine has no IPv6 loopback address, [::1]; run the demo without --ipv6.");
        }
        boolean cuts = settings.fault() == Fault.partition && settings.victim() != Victim.none;
        try (NetworkLab network = cuts ? createNetwork() : null;
                WitnessSink sink = network == null
                        ? WitnessSink.start()
                        : WitnessSink.start(new InetSocketAddress(network.address(0), 0))) {
            // the network has a shutdown hook of its own
            LocalCluster cluster = LocalCluster.prepare(DemoNodes.plan(settings, sink.address(), network));
            boolean good = false;
            try (ClusterView view = new ClusterView(
                    cluster.access(),
                    cluster.nodes().stream().map(LocalNode::listener).toList())) {
                Report report = tell(cluster, view, sink, network);
                onReport.accept(report);
                if (settings.keep()) {
                    keep(cluster);
                }
                good = true;
            } finally {
                if (cluster.end(good)) {
                    narrator.say("Stopped; the nodes' logs are kept in " + cluster.dir() + " (node-*.log)");
                }
            }
        }
    }

    private Report tell(LocalCluster cluster, ClusterView view, WitnessSink sink, @Nullable NetworkLab network)
            throws InterruptedException {
        start(cluster, view);
        long startedNanos = System.nanoTime();
        create(cluster, view, sink);
        if (settings.comparesModes()) {
            settle(cluster, startedNanos);
        }
        show(view);
        if (settings.fault() == Fault.restart) {
            return new RollingRestart(settings, cluster, view, sink, narrator).run();
        }
        int before = view.controller();
        if (settings.victim() == Victim.none) {
            narrator.say("No fault is injected (--kill none).");
            return new DemoReport(
                    settings,
                    null,
                    before,
                    before,
                    sessionTimeoutMs(cluster),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    sink.totals().overlaps(),
                    null,
                    null);
        }
        LocalNode victim = cluster.node(settings.victim() == Victim.controller ? before : busiest(view, before));
        // two intervals without a heartbeat mean that one was lost
        long overdueMs = 2 * cluster.config().get(BrokerKeys.HEARTBEAT_INTERVAL_MS);
        // the victim is unreachable or has stale metadata
        List<HostPort> others = cluster.nodes().stream()
                .filter(node -> node != victim)
                .map(LocalNode::listener)
                .toList();
        try (ClusterView survivors = new ClusterView(cluster.access(), others);
                Failover failover = new Failover(cluster, settings.voters(), victim.id(), sink, overdueMs)) {
            return fail(cluster, survivors, sink, victim, before, failover, fault(cluster, victim, network));
        }
    }

    /**
     * Makes the wait for the lease an ordinary one. A voter assumes leases for a session timeout after its start, and a kill must not always
     * hit the same phase of the renewals.
     */
    private static void settle(LocalCluster cluster, long startedNanos) throws InterruptedException {
        long intervalMs = cluster.config().get(BrokerKeys.HEARTBEAT_INTERVAL_MS);
        long assumedMs = sessionTimeoutMs(cluster) - cluster.config().get(BrokerKeys.LEASE_MS) + intervalMs;
        long passedMs = (System.nanoTime() - startedNanos) / 1_000_000;
        Thread.sleep(
                Math.max(0, assumedMs - passedMs) + ThreadLocalRandom.current().nextLong(intervalMs));
    }

    private NetworkLab createNetwork() {
        try {
            return NetworkLab.create(settings.nodes());
        } catch (IllegalStateException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "--fault partition creates network namespaces, which needs root and iproute2 on Linux; that failed ("
                            + String.valueOf(e.getMessage()).replace('\n', ' ')
                            + "). Run it as root, or use --fault pause, which needs neither.",
                    e);
        }
    }

    /** A partitioned node still reaches the witness sink, which runs in this process. */
    private InjectedFault fault(LocalCluster cluster, LocalNode victim, @Nullable NetworkLab network) {
        List<Integer> others = cluster.nodes().stream()
                .map(LocalNode::id)
                .filter(id -> id != victim.id())
                .toList();
        return switch (settings.fault()) {
            case kill -> InjectedFault.kill(List.of(victim));
            case pause -> InjectedFault.pause(victim);
            case partition ->
                InjectedFault.cut(Objects.requireNonNull(network), Direction.between(List.of(victim.id()), others));
            case restart -> throw new IllegalArgumentException("a rolling restart has no victim");
        };
    }

    private void start(LocalCluster cluster, ClusterView view) throws InterruptedException {
        narrator.say("Starting " + settings.nodes() + " nodes, " + settings.voters() + " of them voters, in "
                + cluster.dir());
        cluster.start();
        await(START_LIMIT, cluster, () -> unfenced(view) == settings.nodes(), () -> {
            int there = unfenced(view);
            return "only " + there + " of " + settings.nodes() + " brokers were unfenced";
        });
        narrator.say("All brokers are unfenced; node " + view.controller() + " is the controller");
    }

    private static int unfenced(ClusterView view) {
        return (int) view.tryBrokers().orElse(List.of()).stream()
                .filter(b -> b.getState() == BrokerState.UNFENCED)
                .count();
    }

    private void create(LocalCluster cluster, ClusterView view, WitnessSink sink) throws InterruptedException {
        ResourceSpec spec = ResourceSpec.of(settings.partitions(), settings.replicas());
        view.ensure(DemoSettings.RESOURCE, spec);
        if (settings.comparesModes()) {
            view.ensure(DemoSettings.TOKEN_FENCED_RESOURCE, spec.tokenFenced());
        }
        int partitions = settings.partitions() * (settings.comparesModes() ? 2 : 1);
        long since = System.nanoTime();
        await(
                WORK_LIMIT,
                cluster,
                () -> sink.services().stream()
                                .filter(s -> s.lastNanos() - since >= 0)
                                .count()
                        >= partitions,
                () -> "only " + sink.services().size() + " of " + partitions + " partitions are served");
        await(
                WORK_LIMIT,
                cluster,
                () -> view.partitions().stream().allMatch(p -> p.getReadyCount() == settings.replicas()),
                () -> "not every replica is ready");
        narrator.say("Resource '" + DemoSettings.RESOURCE + "': " + settings.partitions() + " partitions of "
                + settings.replicas() + " replicas; all are ready and served");
        if (settings.comparesModes()) {
            narrator.say("Resource '" + DemoSettings.TOKEN_FENCED_RESOURCE
                    + "': the same with --ownership fenced, for storage that rejects a former owner's epoch");
        }
    }

    private void show(ClusterView view) {
        Map<Integer, Long> standby = view.partitions().stream()
                .flatMap(p -> p.getReplicasList().stream().filter(r -> r != p.getLeader()))
                .collect(Collectors.groupingBy(r -> r, Collectors.counting()));
        int controller = view.controller();
        narrator.blank();
        new Table<BrokerInfo>()
                .number("BROKER", BrokerInfo::getId)
                .text("STATE", BrokerInfo::getState)
                .number("LEADS", BrokerInfo::getLeaders)
                .number("STANDBY", b -> standby.getOrDefault(b.getId(), 0L))
                .text("ENDPOINT", BrokerInfo::getEndpoint)
                .text("ROLE", b -> b.getId() == controller ? "controller" : b.getVoter() ? "voter" : "broker")
                .print(narrator.writer(), view.brokers());
        narrator.blank();
    }

    /**
     * The broker that leads the most partitions. Prefers one that is not the controller, because that is the ordinary
     * case.
     */
    private static int busiest(ClusterView view, int controller) {
        return view.brokers().stream()
                .max(Comparator.comparing(BrokerInfo::getLeaders)
                        .thenComparing(b -> b.getId() != controller)
                        .thenComparing(BrokerInfo::getId))
                .map(BrokerInfo::getId)
                .orElseThrow();
    }

    private DemoReport fail(
            LocalCluster cluster,
            ClusterView view,
            WitnessSink sink,
            LocalNode victim,
            int before,
            Failover failover,
            InjectedFault fault)
            throws InterruptedException {
        long sessionMs = sessionTimeoutMs(cluster);
        Duration limit = FAILOVER_SLACK.plusMillis(sessionMs);
        List<PartitionInfo> partitions = view.partitions();
        failover.prepare(
                partitions,
                partitions.stream()
                                .mapToLong(PartitionInfo::getLeaderEpoch)
                                .max()
                                .orElse(0)
                        + 1,
                view.controllerEpoch());
        String action = switch (settings.fault()) {
            case kill, restart -> "kill -9 of";
            case pause -> "kill -STOP of";
            case partition -> "Disconnecting";
        };
        narrator.say(action + " node " + victim.id() + (victim.id() == before ? ", the controller," : ",")
                + " which leads " + failover.led() + " partitions");
        long refusedBefore = sink.refusals(victim.id());
        failover.inject(fault.inject());
        if (!failover.awaitLed(view, limit)) {
            throw notConverged(
                    failover.unled() + " partitions had no new leader " + limit.toSeconds() + " s after the fault");
        }
        if (!failover.awaitServed(limit)) {
            throw notConverged(failover.unserved() + " partitions had a leader but were not served " + limit.toSeconds()
                    + " s after the fault");
        }
        Cause cause = failover.fencedBy();
        narrator.blank();
        boolean lives = settings.fault() != Fault.kill;
        long refusedMeanwhile = sink.refusals(victim.id()) - refusedBefore;
        if (settings.fault() == Fault.pause) {
            moment("last action as owner", failover.lastActedMs(), "then it was paused");
        }
        moment("suspected", failover.suspectedMs(), "");
        if (failover.firstCommitMs() != null) {
            moment("first change committed", failover.firstCommitMs(), "by the new controller");
        }
        if (settings.fault() == Fault.partition) {
            moment(
                    "last action as owner",
                    failover.lastActedMs(),
                    "then rejected by its guards (" + refusedMeanwhile + " attempts)");
        }
        moment("fenced", failover.fencedMs(), cause == null ? "" : cause.getSentence());
        moment(
                "first new leader",
                failover.firstLedMs(),
                "of '" + DemoSettings.RESOURCE + "', after the lease expired");
        moment("last new leader", failover.lastLedMs(), "seen by all surviving nodes");
        Long servedMs = failover.lastServedMs(DemoSettings.RESOURCE);
        Long tokenFencedServedMs = failover.lastServedMs(DemoSettings.TOKEN_FENCED_RESOURCE);
        moment("last partition served again", servedMs, "measured by the workload");
        if (settings.comparesModes()) {
            moment(
                    "with --ownership fenced",
                    tokenFencedServedMs,
                    "the same for '" + DemoSettings.TOKEN_FENCED_RESOURCE + "', which waits for no lease");
        }
        narrator.blank();
        long refusedAsleep = sink.refusals(victim.id());
        long restartedMs = failover.sinceFaultMs();
        fault.revert().run();
        narrator.say("Node " + victim.id()
                + switch (settings.fault()) {
                    case kill, restart -> " is restarting";
                    case pause -> " is resumed";
                    case partition -> " is reconnected";
                });
        await(
                WORK_LIMIT,
                cluster,
                () -> view.isUnfenced(victim.id(), 1),
                () -> "node " + victim.id()
                        + (view.isUnfenced(victim.id(), 0)
                                ? " rejoined, but was assigned no leaderships"
                                : " was not unfenced again"));
        long rejoinedMs = failover.sinceFaultMs();
        int after = view.controller();
        narrator.say(
                "Node " + victim.id() + " rejoined and leads partitions after " + (rejoinedMs - restartedMs) + " ms");
        Long refused = switch (settings.fault()) {
            case kill, restart -> null;
            case pause -> sink.refusals(victim.id()) - refusedAsleep;
            case partition -> refusedMeanwhile;
        };
        DemoReport report = new DemoReport(
                settings,
                victim.id(),
                before,
                after,
                sessionMs,
                failover.firstCommitMs(),
                failover.suspectedMs(),
                failover.fencedMs(),
                cause == null ? null : cause.getKind().name(),
                failover.firstLedMs(),
                failover.lastLedMs(),
                servedMs,
                tokenFencedServedMs,
                failover.longestGapMs(),
                restartedMs,
                rejoinedMs,
                sink.totals().overlaps(),
                lives ? failover.lastActedMs() : null,
                refused);
        conclude(report, sink);
        return report;
    }

    private void moment(String what, @Nullable Long ms, String remark) {
        narrator.detail("%-28s %s%s"
                .formatted(
                        what,
                        ms == null ? "    not seen" : "+ %6d ms".formatted(ms),
                        remark.isEmpty() ? "" : "   " + remark));
    }

    private void conclude(DemoReport report, WitnessSink sink) {
        if (report.overlaps() > 0) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Two nodes owned one partition at once, " + report.overlaps() + " times: "
                            + sink.overlaps().get(0) + ". This must never happen.");
        }
        Long refused = report.refused();
        if (refused != null && refused == 0) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Node " + report.killed()
                            + (settings.fault() == Fault.pause
                                    ? " rejected no action after it resumed"
                                    : " rejected no action while it was disconnected")
                            + " although it led partitions, so the demo is inconclusive.");
        }
        Long lastActed = report.lastActedMs();
        Long firstLed = report.firstLedMs();
        if (settings.fault() == Fault.partition && lastActed != null && firstLed != null && lastActed > firstLed) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Node " + report.killed() + " still acted " + lastActed
                            + " ms after it was disconnected, and its partitions had new leaders after " + firstLed
                            + " ms. This must never happen.");
        }
        narrator.say("Done: no partition was ever owned twice (" + sink.totals().accepted()
                + " witness messages, overlaps: "
                + report.overlaps()
                + switch (settings.fault()) {
                    case kill, restart -> "";
                    case pause -> ", refusedAfterWake: " + refused;
                    case partition -> ", refusedWhileCut: " + refused;
                }
                + "); the controller " + (report.controllerAfter() == report.controllerBefore() ? "is still" : "is now")
                + " node " + report.controllerAfter());
    }

    private static long sessionTimeoutMs(LocalCluster cluster) {
        return cluster.config().get(BrokerKeys.SESSION_TIMEOUT_MS);
    }

    private void keep(LocalCluster cluster) throws InterruptedException {
        narrator.say("The cluster keeps running until Ctrl-C. To use it from another terminal:");
        narrator.detail("export MUSTER_BOOTSTRAP=" + cluster.bootstrap());
        if (cluster.access().config() != null) {
            narrator.detail("export MUSTER_CONFIG=" + cluster.access().config());
        }
        narrator.detail("bin/muster top");
        cluster.config().statusPage().ifPresent(page -> narrator.say("Status page: " + page));
        new CountDownLatch(1).await();
    }

    /** Waits for the condition; fails at once if a node has exited unexpectedly. */
    private void await(
            Duration limit,
            LocalCluster cluster,
            BooleanSupplier condition,
            java.util.function.Supplier<String> otherwise)
            throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            cluster.nodes().forEach(LocalNode::checkAlive);
            if (System.nanoTime() - deadline > 0) {
                throw notConverged(otherwise.get() + " after " + limit.toSeconds() + " s");
            }
            Thread.sleep(POLL_MS);
        }
    }

    private static MusterException notConverged(String what) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, "The demo did not converge: " + what + ".");
    }
}
