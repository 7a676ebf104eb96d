package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.client.restart.RestartReport;
import io.muster.client.status.RolloutGates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys each {@link Version} in each way. The clusters mostly wait, so they run side by side. {@code -Drollouts.versions=GIVES_UP,SLOW_LEAD}
 * selects versions.
 */
@Tag("applications-2")
class RolloutTest {
    /** After an outage, a broker is avoided for a minute. */
    private static final Duration HEALTHY_TIMEOUT = Cluster.TIMEOUT.multipliedBy(2);

    /** Longer than the slowest failure takes to show. */
    private static final Duration BROKEN_TIMEOUT = Duration.ofSeconds(20);

    /** More saturate two cores, and a broker that gets no leadership within the window of its gate opens it. */
    private static final int CLUSTERS_AT_ONCE = 8;

    /** Clusters that start together would starve each other. */
    private static final Object STARTING = new Object();

    private enum Way {
        /** Waits for nothing but the gate of each node, as Kubernetes does. */
        GATE,
        RESTART_RUN
    }

    @TestFactory
    Stream<DynamicTest> cells(@TempDir Path dir) {
        String selected = System.getProperty("rollouts.versions");
        List<Version> versions = selected == null
                ? List.of(Version.values())
                : Stream.of(selected.split(",")).map(Version::valueOf).toList();
        ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS_AT_ONCE);
        List<DynamicTest> cells = new ArrayList<>();
        for (Version version : versions) {
            for (Way way : Way.values()) {
                String name = version + "-" + way;
                CompletableFuture<?> cell =
                        CompletableFuture.runAsync(() -> deploy(version, way, dir.resolve(name)), threads);
                cells.add(DynamicTest.dynamicTest(name, cell::join));
            }
        }
        threads.shutdown();
        return cells.stream();
    }

    private static void deploy(Version version, Way way, Path dir) {
        AtomicBoolean isInstalled = new AtomicBoolean();
        try (Cluster cluster = new Cluster(dir, 3, version.applications(isInstalled::get))) {
            synchronized (STARTING) {
                cluster.start(1, 2, 3);
                await().atMost(Cluster.TIMEOUT).until(cluster::passesProbes);
            }
            await().atMost(Cluster.TIMEOUT).during(RolloutGates.WINDOW).until(() -> isServed(cluster, version));
            isInstalled.set(true);
            if (way == Way.RESTART_RUN) {
                restartRun(cluster, version);
            } else if (version.isBroken) {
                stopAtTheGate(cluster);
                isInstalled.set(false);
                passTheGate(cluster, 1);
            } else {
                List.of(1, 2, 3).forEach(id -> passTheGate(cluster, id));
            }
            if (way == Way.GATE || !version.isBroken) {
                await().atMost(HEALTHY_TIMEOUT).until(() -> isServed(cluster, version));
            }
            assertThat(cluster.failures).isEmpty();
        }
    }

    private static boolean isServed(Cluster cluster, Version version) {
        return cluster.applications.stream()
                .allMatch(each -> each.ledger.owners().size() == each.spec.partitions() - version.unservable());
    }

    private static Muster restart(Cluster cluster, int id) {
        cluster.stop(Muster::close, id);
        cluster.start(id);
        return cluster.nodes().stream()
                .filter(node -> node.id == id)
                .findAny()
                .orElseThrow()
                .muster();
    }

    private static void passTheGate(Cluster cluster, int id) {
        Muster member = restart(cluster, id);
        await().atMost(HEALTHY_TIMEOUT).untilAsserted(() -> {
            assertThat(member.rolloutProblem()).isEmpty();
            assertThat(member.health().problems()).isEmpty();
        });
    }

    private static void stopAtTheGate(Cluster cluster) {
        Muster member = restart(cluster, 1);
        await().atMost(Cluster.TIMEOUT)
                .during(RolloutGates.WINDOW.multipliedBy(2))
                .failFast("the gate has opened", () -> member.rolloutProblem().isEmpty())
                .untilAsserted(
                        () -> assertThat(member.rolloutProblem().orElse("")).contains("orders/", Version.ERROR));
        assertThat(Answers.await(cluster.admin.canStop(2)).getReasonsList())
                .anyMatch(reason -> reason.contains(Version.ERROR));
        await().atMost(Cluster.TIMEOUT)
                .until(() -> Answers.await(cluster.admin.canStop(1)).getCanStop());
    }

    private static void restartRun(Cluster cluster, Version version) {
        RestartReport report = cluster.restartRun(version.isBroken ? BROKEN_TIMEOUT : HEALTHY_TIMEOUT);
        if (version.isBroken) {
            assertThat(report.restarted()).as(report.reason()).hasSize(1);
            assertThat(report.reason()).contains("orders", Version.ERROR);
        } else {
            assertThat(report.end()).as(report.reason()).isEqualTo(RestartReport.End.DONE);
        }
    }
}
