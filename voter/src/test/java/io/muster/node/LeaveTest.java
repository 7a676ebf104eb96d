package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Partition;
import io.muster.client.Answers;
import io.muster.error.MusterException;
import io.muster.exit.LeaveResult;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("applications-4")
class LeaveTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final LeaveResult LEFT = new LeaveResult(true, List.of());

    @TempDir
    Path dir;

    private static void createOrders(LocalCluster cluster, int replicas) throws InterruptedException {
        cluster.awaitUnfenced();
        Answers.await(cluster.admin()
                .createResource(CreateResourceRequest.newBuilder()
                        .setName("orders")
                        .setPartitions(4)
                        .setReplicas(replicas)
                        .setStateKind(StateKind.STATE_DURABLE)
                        .build()));
        awaitLeaders(cluster, 4);
    }

    private static void awaitLeaders(LocalCluster cluster, int count) {
        await().atMost(TIMEOUT).until(() -> cluster.led() == count);
    }

    @Test
    void theLastBrokerNamesItsDataAndServesItAfterARestart() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 2, "controller")) {
            cluster.start(1, 2, 3);
            createOrders(cluster, 1);

            assertThat(cluster.node(2).leave(TIMEOUT)).isEqualTo(LEFT);
            assertThat(cluster.image(1).broker(2)).isEmpty();
            awaitLeaders(cluster, 4);

            LeaveResult last = cluster.node(3).leave(Duration.ofMillis(500));
            assertThat(last.unregistered()).isFalse();
            assertThat(last.onlyCopies()).extracting(Partition::number).containsExactly(0, 1, 2, 3);

            cluster.start(2, 3);
            await().atMost(TIMEOUT).until(() -> cluster.led(2) == 2 && cluster.led(3) == 2);
        }
    }

    @Test
    void aCloseLeavesIfConfiguredAndSoDoesAVoter() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 2)) {
            cluster.start(1, 2);
            LedPartitions work = new LedPartitions();
            cluster.work.put(3, work);
            cluster.start(
                    3, work, exit -> {}, Map.of("broker.leave.on.shutdown", "true", "shutdown.timeout.ms", "60000"));
            createOrders(cluster, 1);

            cluster.stop(3);
            assertThat(cluster.image(1).broker(3)).isEmpty();
            assertThat(cluster.node(1).leave(TIMEOUT)).isEqualTo(LEFT);
        }
    }

    @Test
    void aBrokerDoesNotWaitForARedundantReplicaThatCannotMove() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1, 2);
            createOrders(cluster, 2);

            assertThat(cluster.node(2).leave(Duration.ofDays(1))).isEqualTo(new LeaveResult(false, List.of()));
            awaitLeaders(cluster, 4);
        }
    }

    @Test
    void withoutAControllerAllDurablePartitionsAreNamed() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1);
            LedPartitions work = new LedPartitions();
            cluster.work.put(2, work);
            cluster.start(2, work, exit -> {}, Map.of("shutdown.timeout.ms", "200"));
            createOrders(cluster, 2);
            cluster.kill(1);

            LeaveResult result = cluster.node(2).leave(Duration.ZERO);
            assertThat(result.unregistered()).isFalse();
            assertThat(result.onlyCopies()).hasSize(4);
        }
    }

    @Test
    void aBrokerThatNeverJoinedDoesNotCallItsDataSafe() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1, 2);
            createOrders(cluster, 1);
            cluster.kill(2);
            cluster.kill(1);
            MusterNode node = cluster.start(2, new LedPartitions(), exit -> {}, Map.of("shutdown.timeout.ms", "200"));

            assertThatThrownBy(() -> node.leave(Duration.ZERO))
                    .isInstanceOf(MusterException.class)
                    .hasMessageContaining("Keep its directories");
        }
    }

    @Test
    void twoBrokersWithTheOnlyCopiesLeaveAtOnce() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 3, "controller")) {
            cluster.start(1, 2, 3);
            createOrders(cluster, 2);
            CompletableFuture<LeaveResult> second = leaveInBackground(cluster, 2);
            awaitOperations(cluster, 1, 1);
            // With broker 3 staying, broker 2 may go. Broker 3 then has the last copies, and waits.
            CompletableFuture<LeaveResult> third = leaveInBackground(cluster, 3);
            awaitOperations(cluster, 1, 2);
            assertThat(third).isNotDone();

            cluster.start(4);
            assertThat(second.join().onlyCopies()).isEmpty();
            assertThat(third.join().onlyCopies()).isEmpty();
            await().atMost(TIMEOUT).until(() -> cluster.led(4) == 4);
        }
    }

    @Test
    void twoBrokersThatCannotMoveTheOnlyCopiesDoNotRelyOnEachOther() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 2, "controller")) {
            cluster.start(1, 2, 3);
            createOrders(cluster, 2);
            MusterNode other = cluster.node(2);
            CompletableFuture<LeaveResult> second = CompletableFuture.supplyAsync(() -> other.leave(Duration.ZERO));
            LeaveResult third = cluster.node(3).leave(Duration.ZERO);

            assertThat(List.of(second.join(), third))
                    .noneMatch(LeaveResult::unregistered)
                    .anyMatch(result -> result.onlyCopies().size() == 4);
        }
    }

    @Test
    void aLeaveOutlastsAControllerFailover() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 2, "controller")) {
            cluster.start(1, 2, 3, 4);
            createOrders(cluster, 1);
            int controller = cluster.controller();
            CompletableFuture<LeaveResult> leaving = leaveInBackground(cluster, 4);
            awaitOperations(cluster, controller, 1);

            cluster.kill(controller);
            cluster.start(5);
            assertThat(leaving.join()).isEqualTo(LEFT);
            await().atMost(TIMEOUT).until(() -> cluster.led(5) == 4);
        }
    }

    @Test
    void anOperatorsDecommissionCompletesALeave() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 2, "controller")) {
            cluster.start(1, 2);
            createOrders(cluster, 1);
            Answers.await(cluster.admin()
                    .startOperation(StartOperationRequest.newBuilder()
                            .setKind(OperationKind.DECOMMISSION)
                            .addBrokers(2)
                            .setAsFarAsPossible(true)
                            .build()));
            CompletableFuture<LeaveResult> leaving = leaveInBackground(cluster, 2);

            cluster.start(3);
            assertThat(leaving.join()).isEqualTo(LEFT);
            assertThat(cluster.failures).isEmpty();
        }
    }

    private static CompletableFuture<LeaveResult> leaveInBackground(LocalCluster cluster, int id) {
        MusterNode node = cluster.node(id);
        return CompletableFuture.supplyAsync(() -> node.leave(TIMEOUT), task -> new Thread(task).start());
    }

    private static void awaitOperations(LocalCluster cluster, int voter, int count) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.image(voter).operations().open()).hasSize(count));
    }
}
