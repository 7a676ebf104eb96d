package io.muster.controller.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.LeaderOrder;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.load.CapacityLeft;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.metadata.image.resource.SlotRuns;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NewPlacementTest {
    @ParameterizedTest(name = "{0} partitions x {1} on {2} brokers in {3} racks")
    @CsvSource({
        "1,1,1,0",
        "1,3,5,0",
        "10,3,3,0",
        "100,2,7,0",
        "1000,3,30,3",
        "1000,3,30,5",
        "1000,3,31,2",
        "500,4,9,1",
        "997,2,50,10"
    })
    void everyBrokerHoldsItsShareOfReplicasAndLeaders(int partitions, int replicas, int count, int racks) {
        BrokerIndex brokers = brokers(count, racks, 7);
        ReplicaTable table = place(brokers, partitions, replicas);
        FairShares fairShares = new FairShares(
                brokers, new CapacityLeft(brokers, 0).share(all(brokers), 0, 0), all(brokers), partitions, replicas);
        LeaderOrder bands = new LeaderOrder(table, fairShares);
        for (int b = 0; b < brokers.size(); b++) {
            assertThat(table.replicas(b)).isBetween(fairShares.floor(b), fairShares.ceil(b));
            // One off where the replica sets allow no better.
            assertThat(table.firsts(b))
                    .isBetween(FairShares.floorOf(bands.share(b)) - 1, FairShares.ceilOf(bands.share(b)) + 1);
        }
        for (int p = 0; p < partitions; p++) {
            int[] ids = table.ids(p);
            assertThat(Arrays.stream(ids).distinct().count()).isEqualTo(replicas);
            for (int i = 0; i < replicas; i++) {
                assertThat(table.inRack(p, -1, table.at(p, i))).isLessThanOrEqualTo(fairShares.perRack());
            }
        }
    }

    @Test
    void theSameQuestionHasTheSameAnswer() {
        ReplicaTable one = place(brokers(9, 3, 1), 200, 3);
        ReplicaTable two = place(brokers(9, 3, 1), 200, 3);
        for (int p = 0; p < 200; p++) {
            assertThat(one.ids(p)).isEqualTo(two.ids(p));
        }
    }

    @ParameterizedTest(name = "{0} racks")
    @ValueSource(ints = {0, 1, 2, 5})
    void theOtherReplicasOfABrokerAreSpreadOverAllThatMayHaveThem(int racks) {
        BrokerIndex brokers = brokers(20, racks, 0);
        ReplicaTable table = place(brokers, 2000, 3);
        int[] together = new int[20];
        for (int p = 0; p < 2000; p++) {
            for (int i = 0; table.holds(p, 0) && i < 3; i++) {
                together[table.at(p, i)]++;
            }
        }
        // 300 partitions, 16 to 19 others: 30 to 38 each.
        for (int b = 1; b < 20; b++) {
            boolean isApart = racks == 5 && brokers.rack(b) == brokers.rack(0);
            assertThat(together[b]).isBetween(isApart ? 0 : 10, isApart ? 0 : 60);
        }
    }

    private static ReplicaTable place(BrokerIndex brokers, int partitions, int replicas) {
        Resource resource = new Resource(
                9,
                "orders",
                partitions,
                partitions,
                StateKind.STATE_NONE,
                OwnershipMode.LEASED,
                SlotRuns.from(0),
                new ResourcePolicy(
                        replicas,
                        Map.of(),
                        ProofOfDeath.PROOF_OF_DEATH_UNSPECIFIED,
                        0,
                        false,
                        FailurePolicy.getDefaultInstance(),
                        Affinity.FREE,
                        Map.of()),
                false);
        return NewPlacement.place(MetadataImage.EMPTY, resource, 0, brokers, all(brokers));
    }

    private static boolean[] all(BrokerIndex brokers) {
        boolean[] all = new boolean[brokers.size()];
        Arrays.fill(all, true);
        return all;
    }

    private static BrokerIndex brokers(int count, int racks, long seed) {
        Random random = new Random(seed);
        Decider decider = Decider.cluster(0);
        for (int id = 1; id <= count; id++) {
            String rack = racks == 0 ? "" : "r" + (id % racks);
            int capacity = seed != 0 && random.nextInt(4) == 0 ? 200 : 100;
            decider.join(Decider.record(id, rack, capacity, "i" + id));
        }
        return DecisionContext.at(0).brokers(decider.image());
    }

    @Test
    void aPathOfPreferredLeadersIsReturnedFromItsTakerToItsGiver() {
        BrokerIndex brokers = brokers(4, 0, 7);
        ReplicaTable table = new ReplicaTable(place(brokers, 4, 2).group(), brokers);
        int[] seats = {0, 1, 0, 1, 1, 2, 2, 3};
        for (int p = 0; p < 4; p++) {
            table.fill(p, seats, 2 * p);
        }
        FairShares fairShares = new FairShares(brokers, new double[] {1, 1, 1, 1}, all(brokers), 4, 2);

        assertThat(new LeaderOrder(table, fairShares).even(10).toArray()).containsExactly(3, 2, 0);
    }
}
