package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.muster.client.transport.Channels;
import io.muster.error.MusterException;
import io.muster.it.Artifact;
import io.muster.it.Certificates;
import io.muster.it.EarlierVersion;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.StoreNode;
import io.muster.it.history.CommittedLog;
import io.muster.it.history.DataChecker;
import io.muster.it.history.DataEvent;
import io.muster.it.history.DataSize;
import io.muster.it.history.History;
import io.muster.it.history.HistoryChecker;
import io.muster.it.history.Outcome;
import io.muster.it.history.Rule;
import io.muster.it.history.RunSize;
import io.muster.it.history.Violation;
import io.muster.it.history.VoterChangeCount;
import io.muster.it.lab.Skip;
import io.muster.it.lab.WallClock;
import io.muster.it.store.ReplicatedStore;
import io.muster.it.store.StoreFiles;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Duty;
import io.muster.log.v1.OwnershipMode;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.security.Identity;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.witness.ServiceGap;
import io.muster.testkit.witness.WitnessSink;
import io.muster.testkit.witness.WitnessedPartition;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes, each in its own network namespace, under random faults: five brokers, two to four of which vote, administrators that
 * create, delete, move, fence and read, a careless operator, and owners that beat to a sink and write to a replicated store. When the
 * last fault has healed the cluster must converge without help; then the histories are judged against the log on the voters' disks.
 *
 * <p>{@code -Dmuster.nemesis.seed=} selects other harm (an even seed adds a grace period), {@code -Dmuster.nemesis.seconds=} does
 * more of it; {@code -Dmuster.nemesis.upgrade=true} starts on the last release, and upgrades during the first half
 * of the run. A failed run keeps its directory, with the logs of the nodes.
 */
@Tag("faults-3")
class NemesisIT {
    /** Three initial voters and a standby. */
    private static final int CONTROLLER_NODES = 4;

    /** By node id. The other nodes run on {@code muster-embedded}. None of this applies to a node on the last release. */
    private static final Map<Integer, Artifact> ARTIFACTS = Map.of(2, Artifact.VOTER, 3, Artifact.DISTRIBUTION);

    private static final int BROKERS = 5;
    private static final int ADMINISTRATORS = 6;
    /** A voter keeps thousands of entries behind a snapshot, so this is often enough. */
    private static final int LOOK_EVERY_SECONDS = 5;

    private static final int TOKEN_PARTITIONS = 10;
    /** A slow machine needs longer for the same number of operations; after this many times the planned time it is given up. */
    private static final int TIMES_LONGER = 10;

    private static final Duration CONVERGENCE = Duration.ofSeconds(300);
    /** A controller that has something to do does it sooner than this. */
    private static final Duration STILL = Duration.ofSeconds(3);

    /** Nodes are started many times and live for seconds. */
    private static final Map<String, String> QUICK_START = Map.of("MUSTER_OPTS", "-XX:TieredStopAtLevel=1");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final long seed = Long.getLong("muster.nemesis.seed", 1);
    private final long seconds = Long.getLong("muster.nemesis.seconds", 100);
    private final boolean upgrades = Boolean.getBoolean("muster.nemesis.upgrade");
    private final HistoryRecorder recorder = new HistoryRecorder();
    private final LogKeeper keeper = new LogKeeper();
    private final List<String> defects = Collections.synchronizedList(new ArrayList<>());

    @Test
    void nothingIsLostAndNothingIsOwnedTwiceWhateverBreaks() throws Exception {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        System.out.println("nemesis: seed " + seed + "; again with -Dmuster.nemesis.seed=" + seed);
        Optional<Path> earlier = upgrades ? Optional.of(EarlierVersion.last().distributionOrSkip()) : Optional.empty();
        try (NetworkLab lab = NetworkLab.create(BROKERS)) {
            run(lab, earlier);
        } finally {
            if (WallClock.isPossible()) {
                WallClock.removeLeftovers();
            }
        }
    }

    private void run(NetworkLab lab, Optional<Path> earlier) throws Exception {
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), BROKERS, lab);
        try (Identity anna = certificates.identity(Certificates.ANNA);
                WitnessSink sink = WitnessSink.start(new InetSocketAddress(lab.address(0), 0), recorder);
                ProcessCluster cluster = cluster(lab, sink, certificates)) {
            cluster.nodes().forEach(node -> node.setHostProgram(StoreNode.class));
            cluster.nodes().forEach(node -> node.setArtifact(ARTIFACTS.getOrDefault(node.id(), Artifact.EMBEDDED)));
            cluster.setPatience(CONVERGENCE);
            cluster.connectWith(Channels.tls(anna));
            earlier.ifPresent(version -> cluster.nodes().forEach(node -> node.setHome(version)));
            Nemesis nemesis = new Nemesis(seed, lab, cluster, store(), clocks(cluster), earlier);
            if (!nemesis.canSlowLinks()) {
                Skip.note("slow links, for this kernel holds no link to a rate (tc tbf)");
            }
            if (!nemesis.cannotReject().isEmpty()) {
                Skip.note("ports that refuse, for " + nemesis.cannotReject());
            }
            boolean passed = false;
            try (AdminClient client = new AdminClient(cluster.voters(), cluster.connecting(), new Random(seed))) {
                run(cluster, sink, nemesis, new CarelessOperator(seed, cluster, client, recorder, defects));
                passed = true;
            } finally {
                if (!passed || Boolean.getBoolean("muster.nemesis.diary")) {
                    nemesis.diary().forEach(System.out::println);
                }
                if (!passed) {
                    nemesis.surprises().forEach(System.out::println);
                    System.out.println("nemesis: the logs and the data of the nodes are kept in " + dir);
                }
            }
        }
    }

    private StoreFiles store() {
        return StoreNode.files(dir);
    }

    private ProcessCluster cluster(NetworkLab lab, WitnessSink sink, Certificates certificates) {
        Map<String, String> settings = new HashMap<>(ProcessCluster.PRODUCTION_TIMEOUTS);
        settings.put("quorum.election.timeout.ms", "1000");
        settings.put("broker.lease.grace.ms", seed % 2 == 0 ? "10000" : "0");
        settings.put("snapshot.interval.batches", "100000");
        // whoever was killed often waits by itself: convergence must not take minutes for that
        settings.put("fencing.flap.wait.ms", "500");
        settings.put("fencing.flap.wait.max.ms", "4000");
        return ProcessCluster.prepare(
                dir,
                CONTROLLER_NODES,
                BROKERS - CONTROLLER_NODES,
                List.of("--workload", "witness", "--witness-sink", sink.address(), "--witness-interval", "200ms"),
                certificates.required(settings),
                lab);
    }

    private Map<Integer, WallClock> clocks(ProcessCluster cluster) {
        Map<Integer, WallClock> clocks = new HashMap<>();
        cluster.nodes().forEach(node -> node.setEnvironment(QUICK_START));
        if (!WallClock.isPossible()) {
            Skip.note("steps of the wall clock, for libfaketime is not installed (Debian package faketime)");
            return clocks;
        }
        for (NodeProcess node : cluster.nodes()) {
            WallClock clock = new WallClock(dir.resolve("clock-" + node.id()));
            Map<String, String> environment = new HashMap<>(QUICK_START);
            environment.putAll(clock.environment());
            node.setEnvironment(environment);
            clocks.put(node.id(), clock);
        }
        return clocks;
    }

    private void run(ProcessCluster cluster, WitnessSink sink, Nemesis nemesis, CarelessOperator operator)
            throws Exception {
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitUnfenced(IntStream.rangeClosed(1, BROKERS).toArray());
        if (upgrades) {
            cluster.nodes()
                    .forEach(node -> cluster.awaitVersion(
                            node.id(), EarlierVersion.last().version()));
        }
        cluster.create(AdminLoad.WORK, AdminLoad.WORK_PARTITIONS, 3);
        cluster.create(CreateResourceRequest.newBuilder()
                .setName("token")
                .setPartitions(TOKEN_PARTITIONS)
                .setReplicas(2)
                .setOwnership(OwnershipMode.TOKEN_FENCED));
        operator.createDurableResources();
        awaitServed(cluster, sink, System.nanoTime());

        long began = System.nanoTime();
        CommitProbe probe = new CommitProbe(cluster, nemesis.voterChanges()::periods);
        double harmed;
        long end;
        try (probe) {
            harm(cluster, nemesis, operator);
            harmed = secondsSince(began);
            assertThat(nemesis.hasFailed())
                    .as("a fault failed: %s", nemesis.surprises())
                    .isFalse();
            nemesis.voterChanges().awaitAgreement();
            end = converge(cluster, sink, operator);
        } catch (AssertionError e) {
            probe.check(nemesis.periods()).forEach(System.out::println);
            throw e;
        }
        double converged = secondsSince(began) - harmed;

        sink.close();
        // Read before the kills: the first one can cause a failover, and writes under a ready set beyond the checked
        // log.
        List<DataEvent> events = store().events();
        Map<String, Map<Integer, BitSet>> copies = store().copies();
        cluster.nodes().forEach(NodeProcess::kill);
        List<Violation> violations =
                judge(nemesis, end, log -> DataChecker.check(events, copies, log, operator.uncleanRequests()));
        violations.addAll(probe.check(nemesis.periods()));
        String summary = summary(nemesis, harmed)
                + " longest without a leader beside a healthy, connected majority %.1f s,"
                        .formatted(probe.longestGap(nemesis.periods()).toMillis() / 1e3)
                + " %d stalls of the test process,".formatted(probe.stalls().size())
                + " longest gap of a partition %.1f s, converged in %.1f s; %d batches, %d violations"
                        .formatted(longestGap(sink, began), converged, end, violations.size());
        System.out.println(summary);
        if (Boolean.getBoolean("muster.nemesis.diary")) {
            System.out.println(probe.explainLongestGap(nemesis.periods()));
        }
        assertSoftly(all -> {
            all.assertThat(violations).as(summary).isEmpty();
            all.assertThat(defects).as(summary).isEmpty();
            all.assertThat(nemesis.surprises()).as(summary).isEmpty();
        });
    }

    /** Returns the number of committed batches. */
    private static long converge(ProcessCluster cluster, WitnessSink sink, CarelessOperator operator) {
        long healed = System.nanoTime();
        cluster.awaitThat("every broker may own work", () -> takeFencesBack(cluster));
        cluster.awaitThat("the operator has cleaned up", operator::cleanUp);
        cluster.awaitAllLedBy(IntStream.rangeClosed(1, BROKERS).toArray());
        awaitServed(cluster, sink, healed);
        return awaitSettled(cluster);
    }

    private String summary(Nemesis nemesis, double seconds) {
        return "nemesis: seed %d, %.0f s, %d operations (%d changes acknowledged, %d refused, %d unknown), %d faults %s;"
                        .formatted(
                                seed,
                                seconds,
                                recorder.operations(),
                                recorder.count(Outcome.OK),
                                recorder.count(Outcome.REFUSED),
                                recorder.count(Outcome.UNKNOWN),
                                nemesis.faults(),
                                nemesis.byKind())
                + " " + voterChangeCount(nemesis) + ";"
                + " %d effects; %s; longest without an acknowledged change %.1f s,"
                        .formatted(recorder.history().effects().size(), dataSize(), recorder.longestSilenceSeconds());
    }

    private static double longestGap(WitnessSink sink, long sinceNanos) {
        return sink.gapsSince(sinceNanos).stream()
                        .filter(gap -> gap.partition().resource().equals(AdminLoad.WORK))
                        .mapToDouble(ServiceGap::millis)
                        .max()
                        .orElse(0)
                / 1e3;
    }

    private void harm(ProcessCluster cluster, Nemesis nemesis, CarelessOperator operator) throws InterruptedException {
        Map<AdminLoad, Thread> loads = new LinkedHashMap<>();
        for (int i = 0; i < ADMINISTRATORS; i++) {
            AdminLoad load = new AdminLoad(i, seed, cluster, recorder, defects);
            Thread thread = new Thread(load, "administrator-" + i);
            thread.setDaemon(true);
            loads.put(load, thread);
        }
        Thread operating = new Thread(operator, "operator");
        operating.setDaemon(true);
        operating.setUncaughtExceptionHandler((thread, e) -> nemesis.surprise("the operator ended: " + e));
        try {
            loads.values().forEach(Thread::start);
            operating.start();
            recorder.begin();
            nemesis.start(Duration.ofSeconds(seconds));
            long began = System.nanoTime();
            while (!nemesis.hasFailed()
                    && (secondsSince(began) < seconds
                            || (!checkSize(nemesis).isEmpty() && secondsSince(began) < seconds * TIMES_LONGER))) {
                TimeUnit.SECONDS.sleep(LOOK_EVERY_SECONDS);
                look(nemesis);
            }
        } finally {
            // whatever went wrong, nobody may go on while the nodes and the lab are taken down
            try {
                nemesis.stop();
            } finally {
                loads.keySet().forEach(AdminLoad::stop);
                operator.stop();
                operating.join();
                for (Thread thread : loads.values()) {
                    thread.join();
                }
            }
        }
    }

    private void look(Nemesis nemesis) {
        for (NodeProcess voter : nemesis.voterChanges().voters()) {
            try {
                keeper.look(voter.dir());
            } catch (MusterException | UncheckedIOException e) {
                // it cut its tail while it was read; what was read before is whole
                System.out.println("nemesis: " + e.getMessage());
            }
        }
    }

    private List<Violation> checkSize(Nemesis nemesis) {
        List<Violation> violations = new ArrayList<>(new RunSize(recorder.operations(), nemesis.faults()).check());
        // The voter changes begin when the upgrade is final, so no run passes without that.
        violations.addAll(dataSize().check());
        violations.addAll(voterChangeCount(nemesis).check());
        return violations;
    }

    private static VoterChangeCount voterChangeCount(Nemesis nemesis) {
        return VoterChangeCount.of(nemesis.voterChanges().periods());
    }

    private DataSize dataSize() {
        return DataSize.of(store().events());
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /** Ends what an administrator began, and that alone: the others must come back by themselves. True if no broker is fenced. */
    private static boolean takeFencesBack(ProcessCluster cluster) {
        List<BrokerInfo> fenced = cluster.brokers().values().stream()
                .filter(b -> b.getState() != BrokerState.UNFENCED)
                .toList();
        for (BrokerInfo broker : fenced) {
            if (broker.getDuty() != Duty.HELD) {
                continue;
            }
            cluster.tryController(stub -> stub.setBrokerFence(SetBrokerFenceRequest.newBuilder()
                    .setId(broker.getId())
                    .setFenced(false)
                    .build()));
        }
        return fenced.isEmpty();
    }

    private static void awaitServed(ProcessCluster cluster, WitnessSink sink, long sinceNanos) {
        cluster.awaitThat("every partition is served", () -> {
            Set<String> served = sink.services().stream()
                    .filter(s -> s.lastNanos() - sinceNanos >= 0)
                    .map(s -> s.partition())
                    .map(WitnessedPartition::toString)
                    .collect(Collectors.toSet());
            List<PartitionInfo> all = cluster.partitions();
            return !all.isEmpty()
                    && all.stream().allMatch(p -> served.contains(p.getResource() + "/" + p.getPartition()));
        });
    }

    /**
     * Waits until nothing is left to decide and every voter has all that was; returns how many batches that is. Whoever kills
     * the nodes earlier finds the last batches on a majority of the voters only, and that is no fault.
     */
    private static long awaitSettled(ProcessCluster cluster) {
        AtomicLong end = new AtomicLong(-1);
        AtomicLong stillSince = new AtomicLong();
        cluster.awaitThat("all is settled, and every voter has all", () -> {
            boolean settled = cluster.partitions().stream().allMatch(NemesisIT::isSettled);
            DescribeQuorumReply quorum = cluster.quorum();
            if (end.getAndSet(quorum.getMetadataOffset()) != quorum.getMetadataOffset() || !settled) {
                stillSince.set(System.nanoTime());
                return false;
            }
            return System.nanoTime() - stillSince.get() >= STILL.toNanos()
                    && quorum.getCurrentVotersList().stream().allMatch(voter -> voter.getLag() == 0);
        });
        return end.get();
    }

    private static boolean isSettled(PartitionInfo partition) {
        return partition.getPhase() == PartitionPhase.STEADY
                && (!partition.getResource().startsWith(ReplicatedStore.PREFIX)
                        || partition.getReadyCount() == partition.getReplicasCount());
    }

    private List<Violation> judge(Nemesis nemesis, long end, Function<CommittedLog, List<Violation>> checkData) {
        History history = recorder.history();
        List<Violation> violations = new ArrayList<>();
        look(nemesis);
        List<NodeProcess> voters = nemesis.voterChanges().voters();
        CommittedLog first = keeper.of(voters.get(0).dir(), end);
        for (NodeProcess voter : voters) {
            CommittedLog log = keeper.of(voter.dir(), end);
            violations.addAll(HistoryChecker.complete("voter " + voter.id(), log, end));
            violations.addAll(HistoryChecker.compare("voter " + voters.get(0).id(), first, "voter " + voter.id(), log));
        }
        violations.addAll(HistoryChecker.check(history, first));
        if (violations.stream().noneMatch(violation -> violation.rule() == Rule.LOG_INVARIANTS)) {
            violations.addAll(checkData.apply(first));
        }
        violations.addAll(checkSize(nemesis));
        return violations;
    }
}
