package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.client.ResourceSpec;
import io.muster.client.transport.Channels;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import io.muster.it.SoakCluster;
import io.muster.it.soak.PropertyChanges;
import io.muster.it.soak.ReplicatedExample;
import io.muster.it.soak.ReplicatedExample.Writes;
import io.muster.it.soak.SoakReport;
import io.muster.security.Identity;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The replicated example with TLS, under writes, deploys, creations, deletions and faults (docs/testing.md). {@code .ci/soak cluster}
 * runs it for 45 minutes. The default length is too short to judge the levels. A failed run keeps the logs and data of its nodes.
 */
@Tag("faults-4")
class SoakIT {
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("muster.soak.seconds", 90));

    /** A run of this length fails if it cannot judge the levels. */
    private static final Duration LONG_RUN = Duration.ofMinutes(20);

    /** A round takes 30 s in a run of 45 minutes. */
    private static final int ROUNDS = 90;

    private static final int ROUNDS_PER_DISTURBANCE = 5;

    /** The first rounds have one disturbance of each kind, so that the warm-up loads their classes and starts their pools. */
    private static final int DISTURBANCE_KINDS = 3;

    private static final int MEASURED_ROUNDS_MIN = 30;
    private static final String PERMANENT = "orders";
    private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

    /** The history expires within the run. */
    private static final Map<String, String> SETTINGS =
            Map.of("snapshot.interval.batches", "500", "history.retention.bytes", Integer.toString(12 << 20));

    @Test
    void nothingIsLostAndNothingLeaks(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
        SoakReport report = new SoakReport(Path.of("target", "soak-reports"), id -> id <= SoakCluster.VOTERS);
        report.progress("The logs and data of the nodes are in " + dir);
        int nodes = SoakCluster.ALL.size();
        Certificates certificates = Certificates.issue(dir.resolve("certificates"), nodes, NodeHosts.LOOPBACK);
        try (ReplicatedExample example =
                        new ReplicatedExample(Path.of(".."), Distribution.classPath(), dir.resolve("classes"));
                Identity anna = certificates.identity(Certificates.ANNA);
                Credentials operator = Credentials.read(Path.of(certificates.config(Certificates.ANNA)));
                ProcessCluster cluster = ProcessCluster.prepare(
                        dir,
                        SoakCluster.VOTERS,
                        nodes - SoakCluster.VOTERS,
                        List.of(),
                        certificates.required(SETTINGS))) {
            cluster.connectWith(Channels.tls(anna));
            SoakCluster soaked = new SoakCluster(cluster, example.classes(), report);
            soaked.startAll();
            try (MusterAdmin admin = MusterAdmin.connect(cluster.bootstrap(), SoakCluster.PATIENCE, operator);
                    MusterClient routes = MusterClient.connect(cluster.bootstrap(), SoakCluster.PATIENCE, operator)) {
                assertThat(new Run(cluster, soaked, admin, routes, example, report).run())
                        .isEmpty();
            }
        }
    }

    /** The schedule. Not thread-safe. */
    private static final class Run {
        private final Random random = new Random(Long.getLong("muster.soak.seed", 1));
        private final ProcessCluster cluster;
        private final SoakCluster nodes;
        private final MusterAdmin admin;
        private final MusterClient routes;
        private final ReplicatedExample example;
        private final SoakReport report;
        private int rounds;
        private int measuredRounds;
        private int measuredChanges;
        private int disturbances;
        private int deleted;
        private long verified;

        Run(
                ProcessCluster cluster,
                SoakCluster nodes,
                MusterAdmin admin,
                MusterClient routes,
                ReplicatedExample example,
                SoakReport report) {
            this.cluster = cluster;
            this.nodes = nodes;
            this.admin = admin;
            this.routes = routes;
            this.example = example;
            this.report = report;
        }

        /** Returns the violations. */
        List<String> run() throws Exception {
            Writes permanent = create(PERMANENT, SoakCluster.ALL.size());
            try {
                runRounds(permanent);
                nodes.pause(cluster.controllerId(), () -> {});
                // The example serves reads from memory. After this deploy, it has only what was on a disk.
                nodes.deploy(SoakCluster.ALL);
                nodes.awaitDroppedExcept(PERMANENT);
                verify(permanent);
            } catch (AssertionError | RuntimeException e) {
                report.violation("The run was aborted: " + e);
                report.finish(summary(), false);
                throw e;
            }
            boolean isJudged = measuredRounds >= MEASURED_ROUNDS_MIN && PropertyChanges.areEnough(measuredChanges);
            if (!isJudged && LENGTH.compareTo(LONG_RUN) >= 0) {
                report.violation("The machine was too slow to measure enough. Run the soak for longer, or alone.");
            }
            return report.finish(summary(), isJudged);
        }

        private String summary() {
            return ("In %d s, %d acknowledged writes were verified, %d topics deleted, and %d deploys or faults injected.%n"
                            + "After the warm-up, %d rounds and %d metadata changes were measured.")
                    .formatted(
                            report.elapsed().toSeconds(),
                            verified,
                            deleted,
                            disturbances,
                            measuredRounds,
                            measuredChanges);
        }

        private void runRounds(Writes permanent) throws Exception {
            Duration end = report.elapsed().plus(LENGTH);
            int warmUpChanges = 0;
            try (PropertyChanges changes = new PropertyChanges(admin, PERMANENT, LENGTH, report)) {
                for (; rounds < DISTURBANCE_KINDS || report.elapsed().compareTo(end) < 0; rounds++) {
                    Duration next = report.elapsed().plus(LENGTH.dividedBy(ROUNDS));
                    boolean isWarm = rounds >= DISTURBANCE_KINDS && changes.isWarm();
                    round();
                    // Pacing. It also lets the threads and connections of the round end before the sample.
                    Thread.sleep(Math.max(0, next.minus(report.elapsed()).toMillis()));
                    nodes.sample(isWarm);
                    if (isWarm) {
                        measuredRounds++;
                        measuredChanges = changes.count() - warmUpChanges;
                    } else {
                        warmUpChanges = changes.count();
                    }
                    report.progress("Round %d (%s): %d writes to %s, %d metadata changes"
                            .formatted(
                                    rounds,
                                    isWarm ? "measured" : "warm-up",
                                    permanent.acknowledged(),
                                    PERMANENT,
                                    changes.count()));
                }
            }
        }

        /** Ends with the same topic as every other round, so that the samples are comparable. */
        private void round() throws Exception {
            if (rounds > 0) {
                nodes.restoreController();
            }
            List<Writes> topics = new ArrayList<>();
            for (String name : List.of("reused", "a-" + rounds, "b-" + rounds, "c-" + rounds)) {
                topics.add(create(name, 2));
            }
            nodes.awaitSettled();
            cluster.awaitThat(
                    "each new topic has acknowledged a write",
                    () -> topics.stream().allMatch(topic -> topic.acknowledged() > 0));
            // A node that is down misses these deletions, and must drop its replicas when it returns.
            Runnable deleteHalf = () -> topics.subList(0, 2).forEach(this::verifyAndDelete);
            if (rounds < DISTURBANCE_KINDS || rounds % ROUNDS_PER_DISTURBANCE == 0) {
                disturb(deleteHalf);
            } else {
                deleteHalf.run();
            }
            topics.subList(2, topics.size()).forEach(this::verifyAndDelete);
            nodes.awaitDroppedExcept(PERMANENT);
        }

        private void disturb(Runnable meanwhile) {
            switch (disturbances++ % DISTURBANCE_KINDS) {
                case 0 -> nodes.kill(rounds == 0 ? cluster.controllerId() : pick(SoakCluster.RESTARTED), meanwhile);
                case 1 -> {
                    nodes.deploy(SoakCluster.RESTARTED);
                    meanwhile.run();
                }
                default -> nodes.pause(pick(SoakCluster.ALL.subList(1, SoakCluster.ALL.size())), meanwhile);
            }
        }

        private int pick(List<Integer> ids) {
            return ids.get(random.nextInt(ids.size()));
        }

        private Writes create(String topic, int partitions) throws ReflectiveOperationException {
            Answers.await(
                    admin.ensureResource(topic, ResourceSpec.of(partitions, 3).replicated(2)));
            awaitRoutes(topic, partitions);
            return example.write(routes, topic, WRITE_PAUSE);
        }

        private void verifyAndDelete(Writes writes) {
            verify(writes);
            Answers.await(admin.deleteResource(writes.topic()));
            awaitRoutes(writes.topic(), 0);
            deleted++;
        }

        private void verify(Writes writes) {
            if (writes.verify()) {
                verified += writes.acknowledged();
            } else {
                report.violation("Topic " + writes.topic() + " lost an acknowledged write, or acknowledged none for a"
                        + " minute. The test's output says which.");
            }
        }

        private void awaitRoutes(String topic, int partitions) {
            cluster.awaitThat(
                    "the routes have " + partitions + " partitions of " + topic,
                    () -> routes.routes().partitionsOf(topic) == partitions);
        }
    }
}
