package io.muster.controller.placement.count;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.load.CapacityLeft;
import io.muster.controller.placement.rules.BrokerIndex;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FairSharesTest {
    @Test
    void waterFillsByWeightAndWhatIsFullLeavesTheRestToOthers() {
        assertThat(FairShares.fill(12, new double[] {1, 2, 3}, new double[] {9, 9, 9}))
                .containsExactly(2, 4, 6);
        assertThat(FairShares.fill(12, new double[] {1, 2, 3}, new double[] {9, 9, 3}))
                .containsExactly(3, 6, 3);
        assertThat(FairShares.fill(12, new double[] {1, 2, 3}, new double[] {9, 1, 3}))
                .containsExactly(8, 1, 3);
        assertThat(FairShares.fill(0, new double[] {1, 2}, new double[] {1, 1})).containsExactly(0, 0);
    }

    @Test
    void brokersWithoutRackShareByCapacity() {
        FairShares fairShares = fairShares(100, 2, new String[] {"", "", ""}, 100, 100, 200);
        assertThat(fairShares.of(0)).isCloseTo(50, within(1e-6));
        assertThat(fairShares.of(2)).isCloseTo(100, within(1e-6));
        assertThat(fairShares.perRack()).isEqualTo(1);
    }

    @Test
    void noBrokerGetsAPartitionTwiceHoweverLargeItIs() {
        FairShares fairShares = fairShares(100, 2, new String[] {"", "", ""}, 100, 100, 9900);
        assertThat(fairShares.ceil(2)).isEqualTo(100);
        assertThat(fairShares.of(0)).isCloseTo(50, within(1e-6));
    }

    @Test
    void noRackGetsAPartitionTwiceWhenThereAreEnoughRacks() {
        FairShares fairShares = fairShares(90, 2, new String[] {"a", "a", "a", "b", "c"}, 100, 100, 100, 100, 100);
        assertThat(fairShares.perRack()).isEqualTo(1);
        assertThat(fairShares.of(0) + fairShares.of(1) + fairShares.of(2)).isCloseTo(90, within(1e-6));
        assertThat(fairShares.of(3)).isCloseTo(45, within(1e-6));
    }

    @Test
    void fewerRacksThanReplicasShareAsEvenlyAsTheyCan() {
        assertThat(fairShares(10, 3, new String[] {"a", "a", "b", "b"}, 100, 100, 100, 100)
                        .perRack())
                .isEqualTo(2);
        assertThat(fairShares(10, 4, new String[] {"a", "b", "b", "b"}, 100, 100, 100, 100)
                        .perRack())
                .isEqualTo(3);
    }

    private static FairShares fairShares(int partitions, int replicas, String[] racks, int... capacity) {
        Decider decider = Decider.cluster(0);
        for (int i = 0; i < racks.length; i++) {
            decider.join(Decider.record(i + 1, racks[i], capacity[i], "i" + i));
        }
        BrokerIndex brokers = DecisionContext.at(0).brokers(decider.image());
        boolean[] all = new boolean[brokers.size()];
        Arrays.fill(all, true);
        return new FairShares(brokers, new CapacityLeft(brokers, 0).share(all, 0, 0), all, partitions, replicas);
    }
}
