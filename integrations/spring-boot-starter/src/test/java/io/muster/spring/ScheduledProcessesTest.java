package io.muster.spring;

import static io.muster.spring.SpringCluster.await;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartScope;
import io.muster.client.restart.RollingRestart;
import io.muster.spring.SpringNode.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scheduled methods on three Spring processes, through faults and deploys. */
@Tag("applications-5")
@Timeout(360)
class ScheduledProcessesTest {
    /** Longer than a failover and a run together, so that no two ticks become one run. */
    private static final long TICK_MS = 10_000;

    private static final String TICKS = "*/10 * * * * *";
    private static final String SHORT_TICKS = "*/3 * * * * *";

    @TempDir
    Path dir;

    private enum Fault {
        KILL(SpringNode::kill),
        STOP(SpringNode::pause),
        TERM(SpringNode::terminate);

        final Consumer<SpringNode> strike;

        Fault(Consumer<SpringNode> strike) {
            this.strike = strike;
        }
    }

    @Test
    void faultsOfTheOwnerSkipNoTickAndRepeatOnlyAnUnfinishedRun() throws InterruptedException {
        try (SpringCluster cluster = new SpringCluster(dir, TICKS)) {
            cluster.start("invoices");
            cluster.owner("invoices.run");
            long first = nextTick();
            Map<Long, Long> expected = new TreeMap<>();
            for (Fault fault : Fault.values()) {
                strikeBeforeTick(cluster, fault);
                expected.put(strikeDuringRun(cluster, fault), fault == Fault.TERM ? 1L : 2L);
            }
            long last = nextTick();
            awaitStarts(cluster, last, 1);

            LongStream.rangeClosed(first, last).forEach(tick -> expected.putIfAbsent(tick, 1L));
            assertThat(startsByTick(cluster.events("start", first * TICK_MS), TICK_MS))
                    .isEqualTo(expected);
        }
    }

    private static Map<Long, Long> startsByTick(List<Event> starts, long tickMs) {
        return starts.stream().collect(groupingBy(start -> start.timeMs() / tickMs, TreeMap::new, counting()));
    }

    /** The next one that leaves time to find the owner. */
    private static long nextTick() {
        return (System.currentTimeMillis() + 1_500) / TICK_MS + 1;
    }

    private static void strikeBeforeTick(SpringCluster cluster, Fault fault) throws InterruptedException {
        long tick = nextTick();
        sleepUntil(tick * TICK_MS - 1_000);
        SpringNode owner = cluster.owner("invoices.run");
        sleepUntil(tick * TICK_MS - 200);
        fault.strike.accept(owner);

        Event start = awaitStarts(cluster, tick, 1).get(0);
        assertThat(fault == Fault.TERM || start.node() != owner.id())
                .as("another node makes up the run after %s", fault)
                .isTrue();
        recover(cluster, fault, owner);
    }

    /** Returns the tick. */
    private static long strikeDuringRun(SpringCluster cluster, Fault fault) {
        long tick = nextTick();
        SpringNode owner = cluster.node(awaitStarts(cluster, tick, 1).get(0).node());
        fault.strike.accept(owner);

        if (fault == Fault.TERM) {
            assertThat(owner.awaitExit(SpringCluster.TIMEOUT)).isTrue();
            assertThat(cluster.events("end", tick * TICK_MS))
                    .as("the stop waits for the run")
                    .anyMatch(end -> end.node() == owner.id());
        } else {
            assertThat(awaitStarts(cluster, tick, 2).get(1).node()).isNotEqualTo(owner.id());
        }
        recover(cluster, fault, owner);
        return tick;
    }

    private static List<Event> awaitStarts(SpringCluster cluster, long tick, int count) {
        return await("run " + count + " of tick " + tick)
                .until(() -> cluster.events("start", tick * TICK_MS), starts -> starts.size() >= count);
    }

    private static void recover(SpringCluster cluster, Fault fault, SpringNode node) {
        if (fault == Fault.STOP) {
            node.resume();
        } else {
            assertThat(node.awaitExit(SpringCluster.TIMEOUT)).isTrue();
            node.start();
        }
        cluster.awaitHealthy();
    }

    /** The faults follow the wall clock, as the ticks do. */
    private static void sleepUntil(long timeMs) throws InterruptedException {
        Thread.sleep(Math.max(0, timeMs - System.currentTimeMillis()));
    }

    @Test
    void aRollingDeployThatRemovesOneMethodAndAddsAnotherEndsHealthy() {
        try (SpringCluster cluster = new SpringCluster(dir, SHORT_TICKS)) {
            cluster.start("invoices");
            cluster.awaitRun("invoices");

            RestartReport report = new RollingRestart(
                            cluster.admin,
                            (broker, limit) -> cluster.restart(cluster.node(broker.getId()), "reports"),
                            (step, ids, waitsFor) -> {},
                            SpringCluster.TIMEOUT)
                    .run(RestartPlan.of(
                            Answers.await(cluster.admin.listBrokers()),
                            Answers.await(cluster.admin.describeQuorum()),
                            RestartScope.ALL));

            assertThat(report.end()).as(report.reason()).isEqualTo(RestartReport.End.DONE);
            assertThat(cluster.awaitHealthy()).anyMatch(note -> note.startsWith("Resource invoices.run is dormant"));
            cluster.awaitRun("reports");
            for (String job : List.of("invoices", "reports")) {
                List<Event> starts = cluster.events("start", 0).stream()
                        .filter(start -> start.subject().equals(job))
                        .toList();
                assertThat(startsByTick(starts, 3_000).values()).as(job).containsOnly(1L);
            }
        }
    }

    @Test
    void aSoleBeanGetsNoScheduledResourceInAnAdoptionOrItsRollback() {
        try (SpringCluster cluster = new SpringCluster(dir, SHORT_TICKS)) {
            cluster.start("orders");
            deploy(cluster, cluster.node(1), "orders,invoices");
            cluster.awaitRun("invoices");
            cluster.node(1).kill(); // the only node with the method
            await("the job is dormant")
                    .until(() -> Answers.await(cluster.admin.describeStatus())
                            .getDormantResourcesList()
                            .contains("invoices.run"));
            cluster.node(1).start();
            cluster.awaitHealthy();
            List.of(2, 3).forEach(id -> deploy(cluster, cluster.node(id), "orders,invoices"));
            cluster.awaitRun("invoices");

            cluster.nodes.forEach(node -> deploy(cluster, node, "orders"));

            assertThat(cluster.awaitHealthy()).anyMatch(note -> note.startsWith("Resource invoices.run is dormant"));
            assertThat(cluster.events("call", 0)).extracting(Event::subject).containsOnly("orders");

            deploy(cluster, cluster.node(1), "orders,invoices");
            cluster.awaitRun("invoices");
            assertThat(cluster.events("call", 0)).extracting(Event::subject).containsOnly("orders");
        }
    }

    static void deploy(SpringCluster cluster, SpringNode node, String profiles) {
        await("node " + node.id() + " can stop")
                .until(() -> Answers.await(cluster.admin.canStop(node.id())).getCanStop());
        cluster.restart(node, profiles);
        cluster.awaitHealthy();
    }
}
