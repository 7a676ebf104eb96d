package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.rpc.v1.TransferControllerRequest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** The common pool belongs to the application, and has a single thread on two cores. */
@Timeout(60)
@Tag("gate")
class BusyCommonPoolTest {
    private final Semaphore end = new Semaphore(0);

    @BeforeEach
    void occupyThePool() throws InterruptedException {
        var occupied = new CountDownLatch(ForkJoinPool.getCommonPoolParallelism());
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
            ForkJoinPool.commonPool().execute(() -> {
                occupied.countDown();
                end.acquireUninterruptibly();
            });
        }
        occupied.await();
    }

    @AfterEach
    void freeThePool() {
        end.release(ForkJoinPool.getCommonPoolParallelism());
    }

    @MusterTest(nodes = 3)
    void theClusterAnswersAndTransfersItsController(TestCluster cluster) {
        cluster.joinAll();
        cluster.create("orders", 3, 2);
        int successor = cluster.controller() % 3 + 1;

        cluster.await(
                "a voter can stop",
                () -> Answers.await(cluster.admin().canStop(successor)).getCanStop());
        Answers.await(cluster.admin()
                .transferController(
                        TransferControllerRequest.newBuilder().setTo(successor).build()));

        assertThat(cluster.controller()).isEqualTo(successor);
    }
}
