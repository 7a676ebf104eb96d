package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * However a node ends, its port, which proves to others that it owns nothing, is open as long as a guarded action runs under a
 * lease. The lease is long, so that a slow machine does not outlast it.
 */
@Timeout(180)
@Tag("gate")
class CloseWhileGuardedTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    /** Long, and short of the session timeout by more than the margin. */
    private static final Map<String, String> LONG_LEASE =
            Map.of("broker.lease.ms", "25000", "broker.session.timeout.ms", "30000");

    @TempDir
    Path dir;

    private final LinkedBlockingQueue<Ownership> led = new LinkedBlockingQueue<>();
    private final CountDownLatch inside = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private final CountDownLatch told = new CountDownLatch(1);

    @AfterEach
    void letGo() {
        mayEnd.countDown();
    }

    private final class Leading implements Workload {
        @Override
        public void lead(Ownership ownership) {
            led.add(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    private static Map<String, String> with(String key, String value) {
        Map<String, String> all = new HashMap<>(LONG_LEASE);
        all.put(key, value);
        return all;
    }

    /** A controller, and a broker that is in the middle of a guarded action. */
    private MusterNode guarded(LocalCluster cluster, Map<String, String> settings) throws Exception {
        cluster.start(1, new LedPartitions(), exit -> {}, LONG_LEASE);
        MusterNode node = cluster.start(2, new Leading(), exit -> told.countDown(), settings);
        assertThat(node.awaitUnfenced(SOON)).isTrue();
        cluster.create("orders", 1, 1);
        Ownership ownership = led.poll(60, TimeUnit.SECONDS);
        assertThat(ownership).isNotNull();
        Thread acting = new Thread(() -> {
            try {
                ownership.guard(() -> {
                    inside.countDown();
                    return mayEnd.await(120, TimeUnit.SECONDS);
                });
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        acting.setDaemon(true);
        acting.start();
        assertThat(inside.await(60, TimeUnit.SECONDS)).isTrue();
        return node;
    }

    /** The guards are closed, the action runs, the port is open; it closes when the action ends. */
    private void assertThePortWaitsForTheAction(LocalCluster cluster, MusterNode node) throws Exception {
        await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(20)).until(() -> !cluster.portIsClosed(2));
        assertThat(told.getCount()).isEqualTo(1);
        mayEnd.countDown();
        await().atMost(SOON).until(() -> cluster.portIsClosed(2));
        assertThat(node.awaitExit(SOON)).isPresent();
    }

    @Test
    void closeOnAnInterruptedThread() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            MusterNode node = guarded(cluster, LONG_LEASE);
            boolean[] kept = new boolean[1];
            Thread closing = new Thread(() -> {
                Thread.currentThread().interrupt();
                node.close();
                kept[0] = Thread.currentThread().isInterrupted();
            });
            closing.start();
            assertThePortWaitsForTheAction(cluster, node);
            closing.join();
            assertThat(kept[0]).isTrue();
        }
    }

    @Test
    void closeWithoutTimeToHandOver() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            MusterNode node = guarded(cluster, with("shutdown.timeout.ms", "0"));
            Thread closing = new Thread(node::close);
            closing.start();
            assertThePortWaitsForTheAction(cluster, node);
            closing.join();
        }
    }

    @Test
    void aFailureWithAHandlerThatReturns() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1, "controller")) {
            MusterNode node = guarded(cluster, LONG_LEASE);
            node.fail("planted");
            assertThePortWaitsForTheAction(cluster, node);
            assertThat(told.await(60, TimeUnit.SECONDS)).isTrue();
        }
    }
}
