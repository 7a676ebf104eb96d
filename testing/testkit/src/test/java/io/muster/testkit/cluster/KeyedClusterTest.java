package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.muster.KeyedWorkload;
import io.muster.Workloads;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** What operators see of the workers of keys. */
@Timeout(120)
class KeyedClusterTest {
    private static KeyedWorkload perKey(Workloads.KeyJob step, String... keys) {
        KeyedWorkload workload = Workloads.perKey(Duration.ofMillis(50), step);
        workload.setKeys(List.of(keys));
        return workload;
    }

    private static String health(TestCluster cluster) {
        return new StatusWatch(cluster.admin()).whole().getFindingsList().toString();
    }

    @MusterTest(nodes = 1)
    @Tag("gate")
    void aFailingKeyIsNamedAndNeitherClosesTheGateNorMovesThePartition(TestCluster cluster) {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        Set<Long> epochs = ConcurrentHashMap.newKeySet();
        cluster.joinAll(_ -> perKey(
                (key, ownership) -> {
                    epochs.add(ownership.epoch());
                    if (key.equals("acme") && isBroken.get()) {
                        throw new IllegalStateException("wrong password");
                    }
                },
                "acme",
                "other"));
        cluster.create("billing", 1, 1);

        cluster.await("health names the key", () -> health(cluster).contains("acme"));
        assertThat(health(cluster)).contains("wrong password");
        cluster.await(
                "the gate is open", () -> cluster.member(1).rolloutProblem().isEmpty());
        assertThat(cluster.member(1).serviceProblem()).isEmpty();

        isBroken.set(false);
        cluster.await("the warning ends", () -> !health(cluster).contains("acme"));
        assertThat(epochs).hasSize(1);
    }

    @MusterTest(nodes = 2)
    @Tag("applications-4")
    void aHandOverWaitsForAKeyThatIgnoresItsInterruptAndNamesIt(TestCluster cluster) {
        CountDownLatch unblocked = new CountDownLatch(1);
        Set<Integer> nodes = ConcurrentHashMap.newKeySet();
        cluster.joinAll(node -> perKey(
                (_, _) -> {
                    nodes.add(node);
                    Uninterruptibles.awaitUninterruptibly(unblocked);
                },
                "acme"));
        cluster.create("billing", ResourceSpec.of(1, 1).releaseTimeout(Duration.ofSeconds(1)));
        int first = cluster.leaderOf("billing", 0);
        cluster.await("the step runs", () -> nodes.contains(first));

        try {
            Answers.await(cluster.admin().drainBroker(first));
            await("health names a hand-over after 30 s")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> health(cluster).contains("acme"));
            assertThat(nodes).containsExactly(first);
        } finally {
            unblocked.countDown();
        }
        cluster.await("the other node has the key", () -> nodes.size() == 2);
    }
}
