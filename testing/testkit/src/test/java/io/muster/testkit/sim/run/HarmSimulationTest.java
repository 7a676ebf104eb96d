package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oracle of invariant 26 accepts today's rules, and rejects each rule of 0.2.0 that they replace. */
class HarmSimulationTest {
    private static final int SUBJECT = 4;

    private static SimCluster trial(PlantedBugs bugs, boolean restarts) {
        // Seed 11 has the default timeouts.
        SimCluster cluster = new SimCluster(
                new ClusterShape(11, 3, 4, false, 500, 300_000), Set.of(SimFeature.SLOW_CALLS), bugs, null, null);
        cluster.runFor(8 * SECOND);
        Operator operator = new Operator(cluster, new SplittableRandom(1));
        operator.resources().create(new SimSetup.Work("work", 80, 2, StateKind.STATE_NONE, OwnershipMode.LEASED));
        cluster.runFor(10 * SECOND);
        new HarmTrial(cluster, operator, new SplittableRandom(1)).run(SUBJECT, restarts);
        return cluster;
    }

    private static void assertHarm(PlantedBugs bugs, boolean restarts, String harm) {
        assertThatThrownBy(() -> trial(bugs, restarts))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContainingAll("26", harm);
    }

    private static PlantedBugs withSettings(UnaryOperator<Settings> change) {
        return new PlantedBugs() {
            @Override
            public Settings agentSettings(Settings declared) {
                return change.apply(declared);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowWorkIsNotHarmed(boolean restarts) {
        assertThat(trial(PlantedBugs.NONE, restarts).invariants().checks().get(26))
                .isGreaterThan(100);
    }

    @Test
    void aDeadlineOfTwentySecondsForLead() {
        assertHarm(
                withSettings(declared -> declared.with(BrokerKeys.LEAD_TIMEOUT_MS, 20_000L)), true, "counts as failed");
    }

    @Test
    void aRedirectOfASilentCopyAfterTenSeconds() {
        assertHarm(
                withSettings(declared -> declared.with(BrokerKeys.PREPARE_TIMEOUT_MS, 10_000L)),
                false,
                "a healthy prepare");
    }

    @Test
    void aRevokeWithoutAsking() {
        assertHarm(LongJobSimulationTest.EARLIER_BROKERS, true, "stops the service during a guarded action");
    }

    @Test
    void aStopThatReleasesAtTheReleaseTimeout() {
        PlantedBugs impatient = new PlantedBugs() {
            @Override
            public boolean stopWaitsForActions() {
                return false;
            }
        };
        assertHarm(impatient, true, "overlaps its successor");
    }
}
