package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import io.muster.rpc.v1.ChangeVotersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("gate")
class RemovedVoterTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** Its exit handler counts as one that ends the process. */
    private static final class Application implements Workload, ExitHandler {
        final AtomicInteger led = new AtomicInteger();
        final CompletableFuture<Integer> ledAtExit = new CompletableFuture<>();

        @Override
        public void lead(Ownership ownership) {
            led.incrementAndGet();
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            led.decrementAndGet();
        }

        @Override
        public void exit(NodeExit exit) {
            ledAtExit.complete(led.get());
        }

        @Override
        public boolean endsProcess() {
            return true;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handsOverBeforeItsProcessEnds(boolean isController, @TempDir Path dir) throws Exception {
        List<Application> apps = List.of(new Application(), new Application(), new Application());
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            for (int id = 1; id <= 3; id++) {
                // Longer than the test waits, so a stalled hand-over fails it.
                cluster.start(id, apps.get(id - 1), apps.get(id - 1), Map.of("shutdown.timeout.ms", "300000"));
            }
            cluster.awaitUnfenced();
            cluster.create("orders", 6, 2);
            await().atMost(SOON).until(() -> apps.stream().allMatch(app -> app.led.get() == 2));
            int removed = isController ? cluster.controller() : cluster.controller() % 3 + 1;

            try (MusterAdmin admin = cluster.node(removed % 3 + 1).admin()) {
                Answers.await(admin.changeVoters(
                        ChangeVotersRequest.newBuilder().setRemove(removed).build()));
            }

            assertThat(cluster.node(removed).awaitExit(SOON).orElseThrow().code())
                    .isEqualTo(NodeExit.FAILED);
            assertThat(apps.get(removed - 1).ledAtExit).isCompletedWithValue(0);
            await().atMost(SOON)
                    .until(() -> apps.stream().mapToInt(app -> app.led.get()).sum() == 6);
        }
    }
}
