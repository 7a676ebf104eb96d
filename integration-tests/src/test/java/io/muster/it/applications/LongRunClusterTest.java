package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.Workloads;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.PortBlock;
import io.muster.testkit.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A periodic run that outlasts the timeouts: a stop waits for it, and the loss of the lease interrupts it. */
@Tag("applications-4")
class LongRunClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Beyond the default shutdown timeout, and two leases. */
    private static final Duration LONG = Duration.ofSeconds(16);

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    @AutoClose("shutdownNow")
    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(2) {
        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            if (Thread.currentThread().isInterrupted() && !isShutdown()) {
                events.add("the thread stays interrupted");
            }
        }
    };

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    @TempDir
    Path dir;

    private void run(int node) throws InterruptedException {
        events.add("began on " + node);
        try {
            mayEnd.await();
            events.add("ended on " + node);
        } catch (InterruptedException e) {
            events.add("interrupted on " + node);
            Thread.currentThread().interrupt();
            throw e;
        }
    }

    /** A test cluster sets the shutdown timeout. */
    private Muster joinWithDefaults(Workloads.Job job) {
        return Muster.builder()
                .set("cluster.name", "long-run")
                .set("node.id", "1")
                .set("log.dir", dir.toString())
                .set("listener", PortBlock.HOST + ":" + ports.port(1))
                .set("controller.quorum.voters", "1@" + PortBlock.HOST + ":" + ports.port(11))
                .shutdownHook(false)
                .resource("report", ResourceSpec.of(1, 1))
                .join(Workloads.periodicWithCheckpoint(scheduler, Duration.ofDays(1), job));
    }

    @Test
    void aStopWaitsForTheRunAndSavesIt() throws InterruptedException {
        Muster member = joinWithDefaults(ownership -> run(1));
        await().atMost(TIMEOUT).until(() -> !events.isEmpty());

        CompletableFuture<Void> stop = CompletableFuture.runAsync(member::close);
        await().during(LONG).atMost(TIMEOUT).until(() -> !stop.isDone());
        mayEnd.countDown();

        assertThat(stop).succeedsWithin(TIMEOUT);
        assertThat(events).containsExactly("began on 1", "ended on 1");
        Muster again = joinWithDefaults(ownership -> run(1));
        try (again) {
            assertThat(again.awaitUnfenced(TIMEOUT)).isTrue();
            await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> events.size() == 2);
        }
    }

    @Test
    void aRunThatClosesItsOwnNodeDoesNotWaitForItself() {
        CompletableFuture<Muster> member = new CompletableFuture<>();
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();

        member.complete(joinWithDefaults(ownership -> {
            member.join().close();
            wasInterrupted.complete(Thread.currentThread().isInterrupted());
        }));

        assertThat(wasInterrupted).succeedsWithin(TIMEOUT).isEqualTo(true);
    }

    @Test
    void aRunOnABrokerThatIsCutOffEndsBeforeItsSuccessorRepeatsIt() {
        try (TestCluster cluster = TestCluster.start(
                3, node -> Workloads.periodicWithCheckpoint(scheduler, Duration.ofDays(1), ownership -> run(node)))) {
            cluster.create("report", 1, 1);
            int first = cluster.leaderOf("report", 0);
            await().atMost(TIMEOUT).until(() -> !events.isEmpty());

            cluster.member(first).cutOff(true);
            await().atMost(TIMEOUT).until(() -> events.size() >= 3);

            assertThat(events)
                    .containsExactly(
                            "began on " + first,
                            "interrupted on " + first,
                            "began on " + cluster.leaderOf("report", 0));
            mayEnd.countDown();
        }
    }
}
