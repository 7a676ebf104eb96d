package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
class OutdatedListSimulationTest {
    private static final long SECOND = 1_000_000_000;
    private static final int BROKER = 4;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerOutlivesItsOnlyListedVoterUnlessItsListIsFixed(boolean isFixed) {
        PlantedBugs bugs = new PlantedBugs() {
            @Override
            public boolean keepsFixedList() {
                return isFixed;
            }
        };
        SimCluster cluster = new SimCluster(
                new ClusterShape(11, 3, 2, false, 500, 300_000), Set.of(SimFeature.OUTDATED_LISTS), bugs, null, null);
        cluster.runFor(10 * SECOND);

        cluster.kill(1);
        cluster.runFor(20 * SECOND);
        assertThat(hasLease(cluster)).isNotEqualTo(isFixed);

        cluster.kill(BROKER);
        cluster.start(BROKER);
        cluster.runFor(20 * SECOND);
        assertThat(isFixed || hasLease(cluster)).as("after a restart").isTrue();
    }

    private static boolean hasLease(SimCluster cluster) {
        return Objects.requireNonNull(cluster.node(BROKER).broker()).core().hasLease();
    }
}
