package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A growth and a deletion, while an owner runs a guarded action. */
@Tag("gate")
class ResizeCommandsTest {
    private final TestCluster cluster = TestCluster.of(1);
    private final List<Ownership> led = new CopyOnWriteArrayList<>();
    private Ownership.Hold action = () -> {};

    @BeforeEach
    void start() {
        cluster.joinAll(id -> new Workload() {
            @Override
            public void lead(Ownership ownership) {
                led.add(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        });
        cluster.create("orders", 2, 1);
        cluster.await(() -> led.size() == 2);
        action = led.getFirst().hold();
    }

    @AfterEach
    void stop() {
        action.close();
        cluster.close();
    }

    private Outcome muster(String line) {
        return Outcome.at(cluster.bootstrap(), line.split(" "));
    }

    private ResourceInfo orders() {
        return Answers.await(cluster.admin().describeResource("orders")).getResource();
    }

    @Test
    void growWaitsForTheActionAndResumes() {
        var growth = CompletableFuture.supplyAsync(() -> muster("resources grow orders --partitions 3 --timeout 60s"));
        cluster.await(() -> led.stream().noneMatch(Ownership::isValid));
        assertThat(orders().getPartitions()).isEqualTo(2);

        action.close();

        assertThat(growth.join().out()).as(growth.join().err()).contains("orders has 3 partitions");
        cluster.await(() -> led.stream().filter(Ownership::isValid).count() == 3);
    }

    @Test
    void growResumesAfterItsTimeoutButNeverAnEarlierPause() {
        Outcome late = muster("resources grow orders --partitions 3 --timeout 3s");
        assertThat(late.code()).isNotZero();
        assertThat(late.err()).contains("Resuming orders");
        assertThat(orders()).matches(resource -> !resource.getPaused() && resource.getPartitions() == 2);

        action.close();
        assertThat(muster("resources pause orders").code()).isZero();
        assertThat(muster("resources grow orders --partitions 3 --timeout 60s").code())
                .isZero();
        assertThat(orders()).matches(resource -> resource.getPaused() && resource.getPartitions() == 3);
    }

    @Test
    void growChecksItsInputBeforeItPauses() {
        assertThat(muster("resources grow orders --partitions 2000000").err())
                .contains("the limit")
                .doesNotContain("Paused");
        assertThat(muster("resources grow orders --partitions 1").err()).contains("cannot decrease");
        assertThat(muster("resources grow other --partitions 3").code()).isNotZero();
        assertThat(muster("resources grow orders --partitions 2").out()).contains("orders has 2 partitions");
        assertThat(muster("resources grow orders --partitions 3 --dry-run").out())
                .contains("orders has 3 partitions");
        assertThat(orders().getPartitions()).isEqualTo(2);
        assertThat(led).hasSize(2).allMatch(Ownership::isValid);
    }

    @Test
    void aDeletionWaitsForTheActionAndACreationForTheDeletion() {
        long oldId = orders().getResourceId();
        assertThat(muster("resources delete orders --timeout 3s").err()).contains("it may have been applied");
        assertThat(muster("resources list").out()
                        + muster("resources describe orders").out()
                        + muster("health").out())
                .contains("orders is being deleted")
                .doesNotContain("is paused", "resume");
        assertThat(led.getFirst().resource().partitions()).isEqualTo(2);
        var creation =
                cluster.admin().ensureResource("orders", ResourceSpec.of(1, 1)).toCompletableFuture();

        action.close();

        assertThat(creation.join().getResourceId()).isGreaterThan(oldId);
        cluster.await(() -> led.size() == 3);
    }
}
