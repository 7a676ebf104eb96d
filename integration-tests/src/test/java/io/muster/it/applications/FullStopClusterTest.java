package io.muster.it.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last checkpoints of nodes that stop together or in turn. Nodes 1 to 3 are the voters. */
@Tag("applications-4")
class FullStopClusterTest {
    private static final int PARTITIONS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(45);
    /** A node that does not wait has stopped by then. */
    private static final Duration STAYS = Duration.ofSeconds(2);

    private final Cursors cursors = new Cursors();
    private final TestCluster cluster = TestCluster.of(4).set("shutdown.timeout.ms", "300000");

    /** Saves a new number in each {@code release}, and nowhere else. */
    private static final class Cursors implements Workload {
        private final AtomicInteger numbers = new AtomicInteger();
        private final Map<Integer, String> saved = new ConcurrentHashMap<>();
        private final Map<Integer, String> firstRead = new ConcurrentHashMap<>();
        private final CountDownLatch isSlowReleasing = new CountDownLatch(1);
        private final CountDownLatch slowMayEnd = new CountDownLatch(1);
        private volatile int slowNode;

        @Override
        public void lead(Ownership ownership) {
            firstRead.putIfAbsent(
                    ownership.partition().number(),
                    new String(ownership.checkpoint().orElse(new byte[0]), UTF_8));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws InterruptedException {
            if (ownership.nodeId() == slowNode) {
                isSlowReleasing.countDown();
                slowMayEnd.await();
            }
            String cursor = Integer.toString(numbers.incrementAndGet());
            saved.put(ownership.partition().number(), cursor);
            ownership.saveCheckpoint(cursor.getBytes(UTF_8));
        }
    }

    @AfterEach
    void close() {
        cursors.slowMayEnd.countDown();
        cluster.close();
    }

    private void start() {
        cluster.joinAll(id -> cursors);
        create();
    }

    private void create() {
        cluster.create("events", ResourceSpec.of(PARTITIONS, 1).releaseTimeout(Duration.ofMinutes(2)));
    }

    private CompletableFuture<Void> stop(int id) {
        return CompletableFuture.runAsync(() -> cluster.stop(id), task -> new Thread(task).start());
    }

    /** Returns when the node is stopping, and its {@code release} blocks. */
    private CompletableFuture<Void> stopSlowly(int id) {
        cluster.await(() -> IntStream.range(0, PARTITIONS).anyMatch(p -> cluster.leaderOf("events", p) == id));
        cursors.slowNode = id;
        CompletableFuture<Void> stop = stop(id);
        cluster.await(() -> cursors.isSlowReleasing.getCount() == 0);
        return stop;
    }

    private void assertWaitForTheSlowNode(List<CompletableFuture<Void>> stops) {
        await().during(STAYS).atMost(TIMEOUT).until(() -> stops.stream().noneMatch(CompletableFuture::isDone));
        cursors.slowMayEnd.countDown();
        assertThat(stops).allSatisfy(stop -> assertThat(stop).succeedsWithin(TIMEOUT));
    }

    private void assertResumesAtTheLastSaves(Runnable resume) {
        Map<Integer, String> last = Map.copyOf(cursors.saved);
        assertThat(last).hasSize(PARTITIONS);
        cursors.firstRead.clear();
        resume.run();
        cluster.await(() -> cursors.firstRead.size() == PARTITIONS);
        assertThat(cursors.firstRead).isEqualTo(last);
    }

    @Test
    void votersThatStopTogetherWaitForTheLastSaveOfAStoppingBroker() {
        start();

        assertWaitForTheSlowNode(List.of(stopSlowly(4), stop(1), stop(2), stop(3)));

        assertResumesAtTheLastSaves(() -> cluster.joinAll(id -> cursors));
    }

    @Test
    void aVoterWaitsOnlyIfTheOthersAreNoMajority() {
        start();
        int controller = cluster.controller();
        CompletableFuture<Void> slow = stopSlowly(4);

        assertThat(stop(controller % 3 + 1)).succeedsWithin(TIMEOUT);

        assertWaitForTheSlowNode(List.of(slow, stop(controller)));
    }

    @Test
    void aFollowerWaitsIfTheOtherFollowerIsDownAndExitsWhenTheQuorumIsLost() {
        start();
        int controller = cluster.controller();
        int follower = controller % 3 + 1;
        CompletableFuture<Void> slow = stopSlowly(4);
        cluster.kill(follower % 3 + 1);

        CompletableFuture<Void> stop = stop(follower);
        await().during(STAYS).atMost(TIMEOUT).until(() -> !stop.isDone());
        cluster.kill(controller);

        assertThat(stop).succeedsWithin(TIMEOUT);
        cursors.slowMayEnd.countDown();
        assertThat(slow).succeedsWithin(TIMEOUT);
    }

    @Test
    void aVoterWaitsNoLongerThanItsOwnShutdownTimeout() {
        cluster.set("shutdown.timeout.ms", "1000");
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.join(id, cursors));
        cluster.set("shutdown.timeout.ms", "300000").join(4, cursors);
        cluster.awaitActive();
        create();
        CompletableFuture<Void> slow = stopSlowly(4);

        assertThat(List.of(stop(1), stop(2), stop(3)))
                .allSatisfy(stop -> assertThat(stop).succeedsWithin(TIMEOUT));

        cursors.slowMayEnd.countDown();
        assertThat(slow).succeedsWithin(TIMEOUT);
    }

    @Test
    void nodesThatStopInTurnLoseNothing() {
        start();

        IntStream.rangeClosed(1, 4).forEach(cluster::stop);

        assertResumesAtTheLastSaves(() -> cluster.joinAll(id -> cursors));
    }

    @Test
    void brokersResumeByThemselvesWhenTheMajorityIsBack() {
        start();
        cluster.stop(1);
        cluster.stop(2);

        assertResumesAtTheLastSaves(() -> cluster.join(2, cursors));
    }

    @Test
    void aRollingRestartOfTheVotersReleasesNothingElsewhere() {
        start();
        cluster.await(() -> IntStream.range(0, PARTITIONS).anyMatch(p -> cluster.leaderOf("events", p) == 4));
        Answers.await(cluster.admin()
                .pauseBalance(
                        PauseBalanceRequest.newBuilder().setDurationMs(600_000).build()));
        cursors.slowNode = 4;
        cursors.slowMayEnd.countDown();

        for (int id : List.of(1, 2, 3, 1, 2, 3)) {
            cluster.stop(id);
            Muster restarted = cluster.join(id, cursors);
            cluster.await(() -> restarted.health().isReady());
        }

        assertThat(cursors.isSlowReleasing.getCount()).isOne();
    }

    @Test
    void aVoterWaitsTenSecondsAtMostForARunningBroker() {
        start();
        cluster.await(() -> IntStream.range(0, PARTITIONS).anyMatch(p -> cluster.leaderOf("events", p) == 4));
        cursors.slowNode = 4;
        cluster.stop(1);
        assertThat(cursors.isSlowReleasing.getCount())
                .as("the first voter ends no majority")
                .isOne();

        CompletableFuture<Void> stop = stop(2);

        await().during(STAYS).atMost(TIMEOUT).until(() -> !stop.isDone());
        assertThat(cursors.isSlowReleasing.getCount()).isZero();
        assertThat(stop).succeedsWithin(TIMEOUT);
    }
}
