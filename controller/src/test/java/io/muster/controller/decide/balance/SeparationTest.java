package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.explain.PartitionExplanation;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Partitions that are kept apart share no broker where there are enough, and are placed all the same where there are not. */
class SeparationTest {
    private void apart(Decider decider, String name, String other) {
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName(name)
                .setApartFrom(other)
                .build()));
    }

    /** Brokers that hold both partitions with the same number, over all numbers. */
    private static long shared(Decider decider, String name, String other) {
        Resource resource = decider.image().resource(name).orElseThrow();
        long shared = 0;
        for (int p = 0; p < resource.partitions(); p++) {
            shared += Arrays.stream(decider.partition(name, p).replicas())
                    .filter(decider.partition(other, p)::hasReplica)
                    .count();
        }
        return shared;
    }

    @Test
    void newPartitionsAreApartFromTheStart() {
        Decider decider = Decider.cluster(6);
        decider.create("orders", 60, 2);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("backup")
                .setPartitions(60)
                .setReplicas(2)
                .setApartFrom("orders")
                .build()));
        assertThat(shared(decider, "backup", "orders")).isZero();
        decider.settle();
        assertThat(shared(decider, "backup", "orders")).isZero();
        for (int id = 1; id <= 6; id++) {
            assertThat(decider.replicas(id)).isBetween(39, 41);
        }
    }

    @Test
    void existingPartitionsMoveApartAndTheOthersStay() {
        Decider decider = Decider.cluster(6);
        decider.create("orders", 30, 2);
        decider.create("backup", 30, 2);
        assertThat(shared(decider, "backup", "orders")).isPositive();
        long before = decider.image().nextOffset();
        apart(decider, "backup", "orders");
        assertThat(decider.sentence()).isEqualTo("Resource backup is kept apart from orders");
        decider.settle();
        assertThat(shared(decider, "backup", "orders")).isZero();
        assertThat(decider.image().nextOffset()).isGreaterThan(before);
        assertThatThrownBy(() -> apart(decider, "orders", "backup")).hasMessageContaining("has an affinity to orders");
    }

    @Test
    void tooFewBrokersAreNoReasonNotToBePlaced() {
        Decider decider = Decider.cluster(3);
        decider.create("orders", 12, 2);
        decider.create("backup", 12, 2);
        apart(decider, "backup", "orders");
        decider.settle();
        assertThat(shared(decider, "backup", "orders")).as("one each").isEqualTo(12);
        assertThat(decider.partitions())
                .allMatch(state -> state.leader() != PartitionState.NONE && state.isFullyReady());
        PartitionState state = decider.partition("backup", 0);
        assertThat(new PartitionExplanation(decider.image(), state, decider.context())
                        .reply()
                        .getMovement())
                .startsWith("It shares broker ")
                .contains(" with orders/0, which it is kept apart from: ")
                .containsPattern("broker \\d holds orders/0")
                .doesNotContain("queued");
        decider.join(Decider.record(4));
        decider.settle();
        assertThat(shared(decider, "backup", "orders")).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    @Tag("simulator-5")
    void churnComesToRestAndEndsApart(long seed) {
        Random random = new Random(seed);
        Decider decider = Decider.cluster(0);
        for (int id = 1; id <= 7; id++) {
            join(decider, id);
        }
        decider.create("orders", 20 + random.nextInt(20), 2);
        decider.create("backup", 20, 1 + random.nextInt(2));
        decider.create("archive", 20, 1 + random.nextInt(2));
        apart(decider, "backup", "orders");
        apart(decider, "archive", "backup");
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("backup")
                .setWeight(100 + 100 * random.nextInt(3))
                .build()));
        decider.settle();
        for (int event = 0; event < 12; event++) {
            int id = 1 + random.nextInt(7);
            if (!decider.broker(id).isUnfenced()) {
                join(decider, id);
            } else if (random.nextInt(3) > 0) {
                decider.kill(id);
            }
            if (random.nextInt(3) == 0) {
                decider.advance(Decider.DELAY_MS + 1);
            }
            decider.settle();
            assertThat(decider.balance()).isZero();
        }
        for (int id = 1; id <= 7; id++) {
            if (!decider.broker(id).isUnfenced()) {
                join(decider, id);
            }
        }
        decider.settle();
        assertThat(shared(decider, "backup", "orders")).isZero();
        assertThat(shared(decider, "archive", "backup")).isZero();
    }

    private static void join(Decider decider, int id) {
        decider.join(Decider.record(id, "", 100, "i" + decider.image().nextOffset()));
    }
}
