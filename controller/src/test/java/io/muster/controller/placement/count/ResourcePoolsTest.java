package io.muster.controller.placement.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.ReplicaPlacement;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.log.v1.CauseKind;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clusters with one resource for each tenant. */
class ResourcePoolsTest {
    private final Decider decider = Decider.cluster(2);

    private void create(String prefix, int count, int partitions, int replicas) {
        for (int i = 0; i < count; i++) {
            decider.create(prefix + i, partitions, replicas);
        }
    }

    private void joinTwoAndSettle() {
        decider.join(Decider.record(3));
        decider.join(Decider.record(4));
        decider.settle();
    }

    @Test
    void leadersOfSinglePartitionsWithAndWithoutStandbysAreEven() {
        create("a", 300, 1, 1);
        create("b", 300, 1, 2);

        joinTwoAndSettle();

        assertThat(IntStream.rangeClosed(1, 4).map(decider::leaders)).containsOnly(150);
        assertThat(decider.balance()).isZero();
    }

    @Test
    void manySmallResourcesAreOneGroupAndALargeOneStaysItsOwn() {
        create("tenant", ResourcePools.SMALL_MIN, 3, 2);
        create("large", 1, 100, 2);

        joinTwoAndSettle();

        assertThat(PartitionGroup.of(decider.image()).stream().map(PartitionGroup::size))
                .containsExactly(100, 3 * ResourcePools.SMALL_MIN);
        assertThat(IntStream.rangeClosed(1, 4).map(decider::replicas)).containsOnly(434);
    }

    @Test
    void fewerResourcesOfSeveralPartitionsAreEachSpread() {
        create("few", 20, 4, 1);
        create("single", ResourcePools.SINGLES_MIN, 1, 1);

        joinTwoAndSettle();

        for (int i = 0; i < 20; i++) {
            String name = "few" + i;
            assertThat(IntStream.range(0, 4).map(p -> decider.partition(name, p).leader()))
                    .containsExactlyInAnyOrder(1, 2, 3, 4);
        }
    }

    @Test
    void pooledReplicasOfALostBrokerAreReplaced() {
        create("a", 40, 1, 2);
        joinTwoAndSettle();

        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();

        assertThat(decider.replicas(1)).isZero();
        assertThat(decider.partitions()).allMatch(state -> state.readyCount() == 2);
    }

    @Test
    void theExplanationCountsThePool() {
        create("a", 20, 1, 1);
        BrokerIndex brokers = DecisionContext.at(0).brokers(decider.image());

        assertThat(new ReplicaPlacement(decider.image(), brokers, decider.partition("a7", 0)).share(1))
                .isEqualTo("it has 10 replicas of a7 and small resources like it, and its fair share is 10");
    }
}
